/** A download from a host whose IPv4 address answers late and whose IPv6 address is dead, in namespaces of its own. */
import { execFileSync, spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { a } from "../support/apply-catalog.ts";
import { digestOf } from "../support/file-server.ts";
import { scriptArguments } from "../support/joined-code.ts";
import { tempFolder } from "../support/temp-folder.ts";

const canUnshare = spawnSync("unshare", ["--net", "--mount", "true"]).status === 0;

/** Its queue is full until the kernel has dropped a SYN, which the client repeats only after a second. */
const server = `
import socket, subprocess, sys, time
listener = socket.create_server(("127.0.0.1", 80), backlog=0)
filler = socket.create_connection(("127.0.0.1", 80))
agent = subprocess.Popen(sys.argv[1:])
def dropped():
    names, counts = [line.split() for line in open("/proc/net/netstat")][:2]
    return counts[names.index("ListenDrops")] != "0"
while agent.poll() is None and not dropped(): time.sleep(0.02)
listener.accept()
listener.settimeout(0.02)
while agent.poll() is None:
    try: client, _ = listener.accept()
    except TimeoutError: continue
    client.recv(4096)
    client.sendall(b"HTTP/1.1 200 OK\\r\\nContent-Length: 4\\r\\n\\r\\ntool")
    client.close()
`;

/** Without an IPv6 address of its own, the machine would not ask for the host's. */
const network = `ip link set lo up; ip address add 2001:db8::2 dev lo; ip address add 192.0.2.2 dev lo
  printf '127.0.0.1 far.test\\n2001:db8::1 far.test\\n' > hosts; mount --bind hosts /etc/hosts; exec "$@"`;

test.skipIf(!canUnshare)("a download waits for a slow IPv4 address when the IPv6 address is dead", () => {
  const cwd = tempFolder();
  const file = a("file", { url: "http://far.test/", sha256: digestOf("tool") });
  const support = new URL("../support/apply-catalog.ts", import.meta.url).href;
  const program = `const { resultsIn } = await import(${JSON.stringify(support)});
    console.log(...(await resultsIn(process.cwd(), [JSON.parse(process.argv[1])])));`;
  const agent = ["env", "no_proxy=*", process.execPath, ...scriptArguments(program), JSON.stringify(file)];
  const words = ["--net", "--mount", "sh", "-ec", network, "sh", "python3", "-c", server, ...agent];
  expect(execFileSync("unshare", words, { cwd, encoding: "utf8" })).toBe("changed\n");
});
