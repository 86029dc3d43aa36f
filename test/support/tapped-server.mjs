/** vigosrv, which also writes all that it sends on HTTP/2 streams, before TLS, into `sent` beside its server.yaml. */
import { appendFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Duplex, Writable } from "node:stream";

const program = process.argv.pop();
const file = join(dirname(process.argv[3]), "sent");

Duplex.prototype.write = function (chunk, ...rest) {
  if (this.constructor.name.endsWith("Http2Stream")) appendFileSync(file, chunk);
  return Writable.prototype.write.call(this, chunk, ...rest);
};
await import(program);
