/** The playground's worker. The simulator runs here, so that the page stays responsive and can end a run at any time. */
import "./without-eval.tsx";
import { playText } from "../play-text.ts";
import type { WorkerMessage } from "../protocol.ts";

const send = (message: WorkerMessage): void => postMessage(message);

addEventListener("message", ({ data }: MessageEvent<string>) => send(playText(data, send)));
