/** Repositories with the real apt and a signed source on loopback, in a namespace with an /etc and a dpkg of its own. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { sha256Hex } from "../../../../src/core/kernel/digest.ts";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";
import { sourcesIn } from "../../../../src/core/policy/file-source.ts";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { AptMachine, hasApt, nativeArchitecture } from "../../../support/apt-machine.ts";
import { catalogOf, CrateMachine, keeping, reverting } from "../../../support/crate-machine.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const signing = `trap 'gpgconf --kill gpg-agent' EXIT
  for who in good other; do
    gpg --batch --passphrase '' --quick-gen-key $who@example.com ed25519 sign never
    gpg --export $who > $who.gpg; gpg --armor --export $who > $who.asc
  done
  sign() {
    printf '%bDate: %s\\nSHA256:\\n %s %s %s\\n' "$2" "$(date -Ru)" $(sha256sum < $1 | cut -c-64) $(wc -c < $1) $1 |
      gpg -u good --clearsign > InRelease
  }
  sign Packages ""; mkdir -p dists/$0/$1; cp Packages dists/$0/$1; cd dists/$0
  sign $1/Packages "Origin: Shop\\nCodename: $0\\nComponents: main\\nArchitectures: $(dpkg --print-architecture)\\n"`;

async function site() {
  const source = new AptMachine({ "shop 1.0": "" });
  const words = ["-ec", signing, sampleFacts.codename, `main/binary-${nativeArchitecture()}`];
  execFileSync("sh", words, {
    cwd: source.path("repo"),
    env: { ...process.env, GNUPGHOME: tempFolder() },
    stdio: "pipe",
  });
  const read = (name: string): Buffer => readFileSync(source.path(`repo/${name}`));
  const asked: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    asked.push(url);
    response.statusCode = existsSync(source.path(`repo/${url}`)) ? 200 : 404;
    response.end(response.statusCode === 200 ? read(url) : "");
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const machine = await accountsMachine();
  machine.sh(`for own in /etc/apt /var/lib/apt /var/cache/apt; do mount -t tmpfs -o mode=755 none $own; done
    mount --bind ${source.path("var/lib/dpkg")} /var/lib/dpkg; rm /var/lib/dpkg/arch
    mkdir /etc/apt/apt.conf.d /etc/apt/preferences.d /var/log/apt /var/lib/apt/lists
    echo 'Acquire::http::Proxy "DIRECT";' > /etc/apt/apt.conf`);
  const pinned = (name: string): string => `key_url: "${url}/${name}", key_sha256: "${sha256Hex(read(name))}"`;
  const repository = (fields: string): string => `{apt_repository: shop, url: "${url}", ${fields}}`;
  return { machine, url, asked, read, pinned, repository };
}

test.skipIf(!hasApt)("a repository brings its package in one run, and a broken one is never written", async () => {
  const { machine, url, asked, read, pinned, repository } = await site();
  const suite = 'suite: "{{ envoy.codename }}", components: [main]';
  const catalog = catalogOf(`${repository(`${suite}, ${pinned("good.gpg")}`)}, {package: shop}`);
  expect(await machine.apply(catalog, true)).toEqual(["changed", "unknown"]);
  expect(asked).toEqual([]);
  expect((await machine.details(...catalog)).map(({ detail }) => detail)).toEqual(["new repository", "installed"]);
  asked.length = 0;
  expect(await machine.apply(catalog)).toEqual(["ok", "ok"]);
  expect(asked).toEqual([]);

  const state = (): string => machine.sh("cat /etc/apt/sources.list.d/* /etc/apt/keyrings/*; ls /var/lib/apt/lists");
  const before = state();
  for (const [broken, why] of [
    [repository(`${suite}, ${pinned("other.asc")}`), "not signed"],
    [repository(`${suite}, architectures: [m68k], ${pinned("good.gpg")}`), "no such architecture"],
    [repository(suite), "not signed"],
    [repository(`${suite}, ${pinned("Packages")}`), "no public key"],
    [repository(`${suite}, key_url: "${url}/good.asc", key_sha256: ${"a".repeat(64)}`), "DOWNLOAD_CHECKSUM"],
    [repository(`suite: none/, ${pinned("good.gpg")}`), "Release file"],
    [repository(`${suite.replace("main", "mian")}, ${pinned("good.gpg")}`), "no such component"],
    [repository(`${suite}, ${pinned("good.gpg")}`).replace("shop", "twin"), "Conflicting values"],
  ] as const) {
    expect((await machine.details(...catalogOf(broken)))[0]?.detail).toContain(why);
    expect(state()).toBe(before);
  }

  const second = "/etc/apt/sources.list.d/vendor.list";
  machine.sh(`echo 'deb [signed-by=/vendor.asc] ${url} ${sampleFacts.codename} main' > ${second}`);
  expect((await machine.details(...catalog)).at(-1)?.detail).toContain(`remove the second entry in ${second}`);
  const mending = catalogOf(`{package: shop}, {file: ${second}, ensure: absent, depends_on: [package shop]}`);
  for (const isDry of [true, false])
    expect(await machine.apply([...catalog, ...mending], isDry)).toEqual(["ok", "ok", "changed"]);

  // The list that the machine has stored is from before the vendor changed its name.
  machine.sh("sed -i 's/^Origin: Shop/Origin: Stall/' /var/lib/apt/lists/*InRelease");
  const [unlisted] = await machine.details(...catalogOf("{package: shop-extras}"));
  expect(unlisted?.detail).toContain("apt-get update --allow-releaseinfo-change");

  const saved = `\ufeff${read("other.asc").toString()}${read("good.asc").toString()}`.replaceAll("\n", " \r\n");
  const flat = catalogOf(repository(`suite: ./, key: ${JSON.stringify(saved)}`));
  expect(await machine.guarded("keep", ...flat)).toEqual([{ result: "changed", detail: "new key and entry" }]);
  expect(machine.sh("apt-cache policy shop")).toContain(`${url} ./ Packages`);
  expect(machine.sh("gpg --homedir . --show-keys /etc/apt/keyrings/shop.asc 2>&1")).toMatch(/other@.*good@/su);
  expect((await machine.guarded("undo", ...catalog)).map(({ result }) => result).join()).toBe("changed,changed,ok,ok");
  expect(await machine.run(...catalogOf("{apt_repository: shop, ensure: absent}"))).toEqual(["changed"]);
  expect(machine.sh("find /etc/apt -name 'shop*'")).toBe("");
});

test("in a root only the files are kept, here with a key of files/", async () => {
  const key = Buffer.from([0x98, 1, 4]);
  const entry = `{apt_repository: a, url: "https://example.com/{{ envoy.system }}", suite: /, key_source: "files/{{ k }}"}`;
  const catalog = catalogOf(entry, "k: key", { "files/key": key });
  expect(sourcesIn(catalog)).toMatchObject([{ path: "files/key" }]);
  const machine = new CrateMachine();
  const over = { ...keeping, download: () => Promise.resolve(key) };
  expect(await machine.thrice(catalog, over)).toEqual(["changed", "changed", "ok"]);
  expect(machine.read("etc/apt/sources.list.d/a.sources")).toContain(
    "Types: deb\nURIs: https://example.com/debian\nSuites: /\nSigned-By: /etc/apt/keyrings/a.asc\n",
  );
  const path = "etc/apt/keyrings/a.asc";
  machine.write({ [path]: machine.read(path)?.replace("mAEE", "mAEF") ?? "" });
  expect(await machine.run(catalog, over)).toBe("changed");
  await machine.run([], reverting);
  expect(machine.read("etc")).toBeNull();
  machine.write({ [path]: "of others" });
  expect(await machine.run(catalogOf("{apt_repository: a, ensure: absent}"))).toBe("ok");
});

test.for([
  ["url: 'https://example.com', suite: /, architectures: [x64]", "Write amd64"],
  ["url: deb https://example.com a main, suite: /", "the address alone"],
  ["url: 'https://u:p@example.com', suite: /", "auth.conf.d"],
  ["url: 'https://example.com', suite: a", "needs `components`"],
  ["url: 'https://example.com', suite: '{{ envoy.codename }}'", "needs `components`"],
  ["url: 'https://example.com', suite: /, key_url: 'https://example.com/k'", "key_sha256"],
  ["url: 'https://example.com', suite: /, key: 7EA0A9C3", "PUBLIC KEY BLOCK"],
  ["url: 'https://example.com', suite: /, key_source: files/no", "key_source: There is no such file"],
] as const)("a publish refuses %s", ([fields, message]) => {
  expect(() => catalogOf(`{apt_repository: a, ${fields}}`)).toThrow(message);
});
