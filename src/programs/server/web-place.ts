/** Decides where a server serves its web pages. If their files are missing, it logs that and runs without them. */
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import type { Log } from "../../adapters/os/log.ts";
import { readWebFiles } from "../admin-api/web-files.ts";
import { pagesOff } from "../admin-api/web/web-routes.ts";
import type { WebPlace } from "../admin-api/server-parts.ts";

/** `readFiles` throws the system's error. */
export function webPlaceOf(
  { webListen }: Pick<ServerConfig, "webListen">,
  log: Log,
  readFiles = readWebFiles,
): WebPlace {
  if (webListen === "off") return { at: "off", why: pagesOff };
  try {
    return { at: webListen === null ? "api" : "apart", files: readFiles() };
  } catch (caught) {
    const next = "reinstall Vigo Spanner (in a checkout: npm ci), and restart the server";
    const why = {
      code: "PAGES_MISSING",
      message: "The files of the web pages are missing from the installation.",
      next,
    } as const;
    log.error("the files of the pages cannot be read, so there are no pages", { code: why.code, err: caught, next });
    return { at: "off", why };
  }
}
