/** The fact `address` on the real kernel, each time in a network namespace that ends with its process. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";

const contents = 'import { gatherFacts } from "./machine-facts.ts"; console.log(gatherFacts(null).address);';
const resolveDir = join(import.meta.dirname, "../../src/programs/agent");
const [program] = buildSync({
  stdin: { contents, resolveDir },
  bundle: true,
  platform: "node",
  write: false,
}).outputFiles;

const machine = [
  ...["docker0", "eth0", "eth1"].flatMap((name) => [
    `link add ${name} up type veth peer name to-${name}`,
    `link set to-${name} up`,
  ]),
  "link set lo up",
  "addr add 172.17.0.1/16 dev docker0",
  "addr add 192.168.1.7/24 dev eth0",
  "addr add 192.168.1.2/24 dev eth0",
  "addr add 192.168.9.7/24 dev eth0 label eth0:1",
  "addr add 10.0.0.7/32 dev eth1",
  "addr add 2001:db8::7/64 dev eth0 nodad",
  "addr add 2001:db8:1::7/64 dev eth1 nodad",
];
const usual = "route add default via 192.168.1.1 metric 100";
const six = ["route add ::/0 dev eth0 metric 900", "route add ::/0 via fe80::1 dev eth1 metric 20"];
const many = Array.from({ length: 200 }, (_, at) => [
  `route add 10.1.${at}.0/24 dev docker0`,
  `route add 2001:db8:2:${at}::/64 dev docker0`,
]).flat();

test.each([
  ["a bridge, a second address and many routes", [usual, ...six, ...many], "192.168.1.7"],
  ["a gateway in its second network", ["route add default via 192.168.9.1"], "192.168.9.7"],
  ["two default routes", [usual, "route add default via 10.0.0.1 dev eth1 onlink metric 50"], "10.0.0.7"],
  ["a tunnel for half of all addresses", [usual, "route add 0.0.0.0/1 dev eth1"], "192.168.1.7"],
  ["default routes only for IPv6", [...six, ...many], "2001:db8:1::7"],
  ["routes that discard packets", ["route add blackhole default", "route add unreachable ::/0"], "unknown"],
  ["no default route", [], "unknown"],
])("the address of a machine with %s", (_what, routes, address) => {
  // The kernel notes a carrier a moment after the link is up.
  const waiting = 'for name in eth0 eth1; do until ip link show $name | grep -q "state UP"; do sleep 0.05; done; done';
  const script = `echo "$1" | ip -batch -; ${waiting}; "$0" -`;
  const line = ["--net", "sh", "-ec", script, process.execPath, [...machine, ...routes].join("\n")];
  expect(execFileSync("unshare", line, { input: program?.text ?? "", encoding: "utf8" })).toBe(`${address}\n`);
});
