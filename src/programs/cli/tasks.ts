/** The ways to the commands: the tasks under which the help lists them, the most frequent first, and shortcuts. */

/** First words that stand for other command lines. */
export const shortcuts: ReadonlyMap<string, readonly string[]> = new Map([
  ["status", ["spanner", "status"]],
  ["policy", ["config"]],
  ["machines", ["envoys"]],
  ["hosts", ["envoys"]],
  ["nodes", ["envoys"]],
  ["version", ["--version"]],
]);

/** For each heading, the names of its commands. */
export type Sections = Readonly<Record<string, string>>;

const ofProgram: Sections = {
  "Enroll and manage machines": "envoys",
  "Publish policy": "config rollout force-push authors",
  "See what is happening": "runs events audit doctor web",
  "Sign in and give access": "login logins logout auth",
  "Run the servers": "spanner peer server backup database license",
  "Get help": "completion help",
};

export const firstWords: readonly string[] = Object.values(ofProgram).flatMap((names) => names.split(" "));

/** What the help of the program says of each entry. It fits one line, and names the tasks that a group hides. */
export const summaries: Readonly<Record<string, string>> = {
  envoys: "Machines: enroll, list, show, hold, upgrade, remove.",
  config: "Policy and secrets: validate, publish, diff, roll back, freeze.",
  rollout: "Follow, halt, resume or abort a version on its way.",
  "force-push": "Have machines apply their policy now.",
  authors: "Who signs the policy.",
  runs: "What agents did, which machines fail, and why.",
  events: "What happened at all servers.",
  audit: "Who ordered what.",
  doctor: "Check a server, and say what to do.",
  web: "Open the pages in a browser; list and end sessions.",
  login: "Sign in at a remote server.",
  logins: "The servers that you are signed in at.",
  logout: "Forget a login.",
  auth: "Tokens and roles for people and programs.",
  spanner: "Servers (bolts): status, found, join, drain, remove.",
  peer: "Set up a standby, check it, switch over.",
  server: "Promote a standby whose primary is down.",
  backup: "Back a server up, verify a backup, restore it.",
  database: "Find damage in a server's database.",
  license: "Show, issue and install licenses.",
  completion: "A completion script for your shell.",
  help: "The help of a command.",
};

/** By the path of a group. Small groups need no sections. */
export const tasks: Readonly<Record<string, Sections>> = {
  "": ofProgram,
  envoys: {
    "Enroll machines": "token expected admit",
    "Look at machines": "list show count inventory",
    "Run, hold and upgrade": "push hold release holds upgrade",
    "Take machines out": "remove replace",
  },
  config: {
    "Check and publish": "validate render publish propose pull",
    "Look at the policy": "status history diff explain",
    "Go back or freeze": "rollback freeze unfreeze freezes",
    "Apply server.yaml": "reload",
  },
  spanner: {
    "Look at the servers and manage them": "status bolt evidence",
    "Set up or leave a spanner": "keygen prepare init invite leave consent",
    "Decide which bolt serves a machine": "route pin unpin rebalance rebalance-status",
    "Manage keys": "identity recovery",
  },
  "spanner bolt": {
    "Look at bolts": "list show envoys runs",
    "Add, move and remove bolts": "invite join repoint remove",
    "Take a bolt out of service and back": "drain drain-status drain-pause drain-resume drain-cancel activate return",
    "Act on its machines": "push reassign",
  },
  peer: {
    "Look at the pair": "status check",
    "Set up a standby": "invite join reseed remove",
    "Switch between the servers": "switchover return",
  },
  authors: {
    "Set up signing": "init list trust off",
    "Change the authors": "add remove need",
    "Recover from a split or a loss": "merge restore reset",
  },
};
