/** Takes the place of bundle.ts in a browser, which has no git history to build a release from. */
import type * as InNode from "./bundle.ts";

export const loadScript: typeof InNode.loadScript = () => {
  throw new Error("RELEASE_UNAVAILABLE: A browser cannot build the last release. Use vigosim run in a clone.");
};
