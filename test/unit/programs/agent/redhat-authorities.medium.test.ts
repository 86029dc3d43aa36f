/** Downloads trust the authorities where the Red Hat family keeps them. The test has an /etc and a network of its own. */
import { execFileSync } from "node:child_process";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../support/temp-folder.ts";

const handshake = `
  const { secured } = await import(process.argv[1]);
  const own = { key: fs.readFileSync("key"), cert: fs.readFileSync("cert") };
  const tell = (text) => process.stdout.write(text + " ", () => process.exit());
  tls.createServer(own).listen("socket-" + process.pid, () =>
    secured(new URL("https://localhost"), net.connect("socket-" + process.pid), new AbortController().signal)
      .then(() => tell("trusted"), () => tell("refused")));`;

test.skipIf(process.geteuid?.() !== 0)("an authority counts once it is in the bundle below /etc/pki", () => {
  const script = `
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost -keyout key -out cert
    mkdir -p etc/pki/ca-trust/extracted/pem
    mount --bind etc /etc
    "$@"
    cp cert etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem
    "$@"`;
  const node = [process.execPath, "--input-type=module", "-e", handshake, resolve("src/adapters/os/proxy-tunnel.ts")];
  const options = { cwd: tempFolder(), env: { PATH: "/usr/bin:/bin" }, encoding: "utf8", stdio: "pipe" } as const;
  expect(execFileSync("unshare", ["--mount", "--net", "sh", "-ec", script, "sh", ...node], options)).toBe(
    "refused trusted ",
  );
});
