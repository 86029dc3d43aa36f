/** Takes the place of folders.ts in a browser, which has no disk to read stacks from. */
import type * as InNode from "./folders.ts";

const message = "A browser cannot read a folder of stacks. Publish with says or publish-crates, or use vigosim run.";

export const readFolders: typeof InNode.readFolders = ({ steps }, _file, complain) => {
  for (const [at, step] of steps.entries()) {
    if ("do" in step && step.do === "publish" && step.stacks !== undefined)
      complain(["steps", at, "stacks"], { message, value: step.stacks });
  }
  return { folders: new Map(), problems: [], warnings: [] };
};
