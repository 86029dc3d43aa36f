/**
 * The thread that owns the database, so that the server's loop never waits for the disk. Group commit: all commits
 * that wait when a transaction starts go into it, up to a bound; a query or the end of the store closes the group, so
 * responses keep the order of the requests.
 */
import { getPriority, setPriority } from "node:os";
import { parentPort, receiveMessageOnPort, workerData } from "node:worker_threads";
import { assertNever, required } from "../../core/kernel/assert.ts";
import { Database } from "./database.ts";
import { openRefusal } from "./failure.ts";
import type { StoreResponse, PlainWrite, StoreRequest, WorkerOptions } from "./messages.ts";
import { openDatabase } from "./open.ts";
import { readThrough } from "./read-through.ts";
import { buffersOf } from "./settings.ts";

/** A transaction takes no more than this, so that its batches do not wait long for each other. */
const groupWritesMax = 4_096;
const pacedPriority = 10;

const port = required(parentPort, "the store worker runs outside a worker thread");

function run({ path, busyMs, isCheck, reading, tally }: WorkerOptions): void {
  // Only Linux gives each thread a priority of its own.
  if (reading?.isPaced === true && process.platform === "linux") setPriority(Math.max(getPriority(), pacedPriority));
  const opened = openDatabase(path, busyMs);
  if (!opened.ok) return send({ type: "refused", refusal: opened.refusal });
  let database: Database;
  try {
    if (reading !== undefined) {
      send({ type: "read", ...readThrough(opened.value, () => Atomics.load(reading.stop, 0) === 1) });
      return opened.value.close();
    }
    database = new Database(opened.value, path, tally);
    const contents = database.contents();
    if (isCheck === true) return database.close();
    send({ type: "opened", contents, count: database.look().count }, buffersOf(contents));
  } catch (caught) {
    opened.value.close();
    return send({ type: "refused", refusal: openRefusal(caught, path) });
  }
  port.on("message", (first: StoreRequest) => serve(database, first));
}

function serve(database: Database, first: StoreRequest): void {
  let group: (readonly PlainWrite[])[] = [];
  let writes = 0;
  const commit = (): void => {
    if (group.length === 0) return;
    send({ type: "committed", batches: group.length, failed: database.commit(group) });
    group = [];
    writes = 0;
  };
  for (let request: StoreRequest | undefined = first; request !== undefined; request = nextWaiting()) {
    // Every request but a commit closes the group, so that responses keep their order.
    if (request.type !== "commit") commit();
    switch (request.type) {
      case "commit":
        group.push(request.batch);
        writes += request.batch.length;
        if (writes >= groupWritesMax) commit();
        break;
      case "evidence":
        send({ type: "evidence", evidence: database.evidence(request.about, request.limit) });
        break;
      case "journal":
        send({ type: "page", page: database.journal(request) });
        break;
      case "log":
      case "scan":
        send(database.forCopy(request));
        break;
      case "runs":
        send({ type: "page", ...database.runs(request.query) });
        break;
      case "unused-names":
        send({ type: "page", page: database.unusedNames(request) });
        break;
      case "policy":
        send({ type: "page", page: database.policyPart(request.query) });
        break;
      case "check-recovery":
        send({ type: "check-recovery", why: database.checkRecovery() });
        break;
      case "freeze":
        send({ type: "freeze", why: database.freeze(request.freezing) });
        break;
      case "look":
        send({ type: "looked", state: database.look() });
        break;
      case "close":
        database.close();
        port.close();
        return;
      default:
        assertNever(request);
    }
  }
  commit();
}

function nextWaiting(): StoreRequest | undefined {
  return receiveMessageOnPort(port)?.message as StoreRequest | undefined;
}

/** The buffers in `moved` go to the other thread without a copy. */
function send(response: StoreResponse, moved: ArrayBuffer[] = []): void {
  port.postMessage(response, moved);
}

run(workerData as WorkerOptions);
