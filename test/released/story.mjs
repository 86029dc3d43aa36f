/**
 * What operators, programs and agents ask of a spanner, one step a line: whom, what, and with what. Played on the
 * stored data of a release, by the programs of that release to have its answers written down, and by today's to hold
 * theirs against them. `@NAME` stands for what an earlier step kept.
 *
 * First everything that only looks, then what changes something, each order with a dry run or in earnest.
 */

const west = "dc10891ec8af29f5f9594daadeb1c30a9537d299b3fcab9cdce2be76cda54050";
const east = "b831e93d5bf7757594fab1e21d1d45699057bbf33e8b5a416cd1870ef4871981";
/** Of the TLS key of west. */
const westPin = "f97db94ebfd7f383eb0ef1a9b60d5364f96b563b01d31c033ae22519e3b43b36";
const web1 = "web1.east.example.com";
const api = "/api/v1";

const cli = (words, keep) => ({ program: "vigocli", words: [...words.split(" "), "-o", "json"], keep });
const vigo = (words) => ({ program: "vigo", words: words.split(" ") });
/** A third server, which is let in and leaves again. */
const atSouth = (step) => ({ ...step, at: "south" });
const get = (path) => ({ method: "GET", path });
const post = (path, body, keep) => ({ method: "POST", path, body, keep });

/** Every command that looks, every route that is read, and what a refusal looks like on either way. */
const looking = [
  cli("spanner status"),
  cli("spanner status --all-views"),
  cli("spanner status --verify"),
  cli("spanner identity"),
  cli("spanner bolt list"),
  cli("spanner bolt show west"),
  cli("spanner bolt envoys west"),
  cli("spanner bolt runs east"),
  cli("spanner bolt drain-status west"),
  cli("spanner invite list"),
  cli("spanner invite show 738169069e01"),
  cli("spanner route explain web1.west.example.com"),
  cli("spanner route pins"),
  cli("spanner rebalance-status"),
  cli("spanner evidence"),
  cli("envoys list"),
  cli("envoys list --source fanout --hostname *.east.example.com"),
  cli(`envoys show ${web1}`),
  cli("envoys expected"),
  cli("envoys token list"),
  cli("runs list"),
  cli(`runs show ${web1}`),
  cli("config validate"),
  cli("config status"),
  cli("config history"),
  cli("license status"),
  cli("license explain"),
  cli("license fingerprint"),
  cli("doctor"),
  get("/healthz"),
  get("/readyz"),
  get("/metrics"),
  get(`${api}/openapi.json`),
  get("/bootstrap"),
  get("/bootstrap/agent.tgz"),
  get(`${api}/spanner/identity`),
  get(`${api}/spanner/status`),
  get(`${api}/spanner/views`),
  get(`${api}/spanner/verify`),
  get(`${api}/spanner/bolts/west`),
  get(`${api}/spanner/bolts/${west}/drain`),
  get(`${api}/spanner/invites`),
  get(`${api}/spanner/invites/738169069e01`),
  get(`${api}/spanner/routes/${web1}`),
  get(`${api}/spanner/pins`),
  get(`${api}/spanner/rebalance`),
  get(`${api}/spanner/evidence?limit=10`),
  get(`${api}/envoys?limit=2`),
  get(`${api}/envoys/${web1}`),
  get(`${api}/envoys/${web1}/run`),
  get(`${api}/envoys/${web1}/place`),
  get(`${api}/envoys/expected`),
  get(`${api}/envoys/tokens`),
  get(`${api}/runs?limit=2`),
  get(`${api}/license`),
  get(`${api}/config/history`),
  get(`${api}/config/status`),
  cli("envoys show nobody.example.com"),
  cli("spanner bolt show nobody"),
  cli("envoys list --limit 0"),
  cli("runs show web1.west.example.com 99"),
  get(`${api}/envoys/nobody.example.com`),
  get(`${api}/spanner/bolts/nobody`),
  get(`${api}/nothing`),
  { ...get(`${api}/spanner/status`), token: "wrong" },
  post(`${api}/spanner/invites`, { ttl: "forever" }),
  post(`${api}/join`, {}),
];

const runOnce = vigo("run --once --root @dir/roots/web1.east");

/** What changes something; agents are asked where that is settled on the spot. */
const changing = [
  vigo("status --root @dir/roots/web1.east -o json"),
  runOnce,
  vigo("run --dry-run --root @dir/roots/web1.east"),
  vigo("status --root @dir/roots/nowhere -o json"),
  cli(`runs show ${web1}`),
  cli("spanner bolt invite --ttl 2h", { invite: "invite.id" }),
  cli("spanner invite show @invite"),
  cli("spanner invite revoke @invite --yes"),
  post(`${api}/spanner/invites`, { ttl: "1h" }, { second: "invite.id" }),
  post(`${api}/spanner/invites/@second/revoke`, {}),
  cli("envoys token create new*.example.com --count 2 --ttl 1h", { token: "voucher.id" }),
  cli("envoys token revoke @token --yes"),
  post(`${api}/envoys/tokens`, { pattern: "other.example.com" }, { other: "voucher.id" }),
  post(`${api}/envoys/tokens/@other/revoke`, {}),
  cli("spanner pin odd.example.com --to east --yes"),
  cli("spanner unpin odd.example.com --yes"),
  post(`${api}/spanner/pins/even.example.com`, { to: "east" }),
  post(`${api}/spanner/pins/even.example.com/remove`, {}),
  cli("spanner bolt repoint west --address 127.0.0.1:25111 --yes"),
  post(`${api}/spanner/bolts/west/repoint`, { address: "127.0.0.1:25111" }),
  cli("envoys push web1.west.example.com --yes"),
  cli("force-push web1.west.example.com --dry-run"),
  cli("spanner bolt push west --yes"),
  // On a busy machine the agent would count as offline by now.
  { ...post(`${api}/envoys/push`, { names: [web1], dryRun: true }), before: runOnce },
  post(`${api}/spanner/bolts/west/push`, { dryRun: true }),
  cli("config publish --message second --yes"),
  cli("config rollback 1 --dry-run"),
  post(`${api}/config/publish`, { message: "third", dryRun: true }),
  post(`${api}/config/rollback`, { version: "1", dryRun: true }),
  cli("spanner bolt reassign db1.east.example.com --from east --to west --dry-run"),
  post(`${api}/envoys/db1.east.example.com/reassign`, { from: "east", to: "west", dryRun: true }),
  cli("spanner rebalance --dry-run"),
  post(`${api}/spanner/rebalance`, { dryRun: true }),
  post(`${api}/spanner/rebalance/stop`, { dryRun: true }),
  cli("spanner bolt drain west --to east --dry-run"),
  cli("spanner bolt drain-pause west --dry-run"),
  cli("spanner bolt drain-resume west --dry-run"),
  cli("spanner bolt drain-cancel west --yes"),
  cli("spanner bolt activate east --yes"),
  post(`${api}/spanner/bolts/west/drain`, { to: "east", dryRun: true }),
  post(`${api}/spanner/bolts/west/drain/pause`, { dryRun: true }),
  post(`${api}/spanner/bolts/west/drain/resume`, { dryRun: true }),
  post(`${api}/spanner/bolts/west/drain/cancel`, { dryRun: true }),
  post(`${api}/spanner/bolts/west/activate`, { dryRun: true }),
  cli("spanner bolt drain west --dead --dry-run"),
  post(`${api}/spanner/bolts/west/takeover`, { dryRun: true }),
  cli("spanner bolt return west --dry-run"),
  post(`${api}/spanner/bolts/west/return`, { dryRun: true }),
  cli("envoys replace db1.east.example.com --dry-run"),
  post(`${api}/envoys/db1.east.example.com/replace`, { dryRun: true }),
  post(`${api}/envoys/db1.east.example.com/remove`, { dryRun: true }),
  cli("envoys remove db1.east.example.com --yes"),
  cli("license update --yes"),
  cli(`login https://127.0.0.1:25112 --pin ${westPin} --token-file @dir/west/data/secrets/admin.token --yes`),
  cli("license install @dir/east/east.lic --dry-run"),
  cli("spanner init --dry-run"),
  post(`${api}/spanner/init`, { dryRun: true }),
  cli("spanner bolt join --code-file @dir/open-invite.txt --dry-run"),
  post(`${api}/spanner/join`, { code: "no invite", dryRun: true }),
  cli(`spanner consent --genesis ${west} --leaver ${east}`),
  post(`${api}/spanner/consent`, { genesis: west, leaver: east }),
  cli("spanner leave --dry-run"),
  post(`${api}/spanner/leave`, { dryRun: true }),
  cli("spanner bolt remove west --dry-run"),
  post(`${api}/spanner/bolts/west/remove`, { dryRun: true }),
];

const joining = [
  atSouth(cli("spanner status")),
  atSouth(cli("spanner init --dry-run")),
  atSouth(cli(`spanner consent --genesis ${west} --leaver ${east}`)),
  atSouth(post(`${api}/spanner/consent`, { genesis: west, leaver: east })),
  cli("spanner bolt invite", { code: "code" }),
  atSouth(cli("spanner bolt join --code @code --dry-run")),
  atSouth(cli("spanner bolt join --code @code --yes")),
  atSouth(cli("spanner leave --dry-run")),
  atSouth(cli("spanner leave --yes")),
  atSouth(cli("spanner bolt join --code @code --yes")),
];

export const story = [...looking, ...changing, ...joining];
