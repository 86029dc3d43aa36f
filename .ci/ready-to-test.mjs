/** Before the first test of a project: what it starts is built from the sources that lie here now. */
import { ready } from "./ready.mjs";

/** The projects that start no built program. */
const inProcess = ["fast", "tidy"];

export function setup({ name }) {
  ready(inProcess.includes(name) ? ["manual"] : undefined);
}
