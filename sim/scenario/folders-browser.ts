/** Takes the place of folders.ts in a browser, which has no disk to read stacks from. */
import type * as InNode from "./folders.ts";

export const readFolders: typeof InNode.readFolders = ({ steps }, file, complain) => {
  const message = `A browser cannot read a folder of stacks. Publish with says, or save this and use vigosim run ${file}`;
  for (const [at, step] of steps.entries()) {
    if ("do" in step && step.do === "publish" && step.stacks !== undefined)
      complain(["steps", at, "stacks"], { message, value: step.stacks });
  }
  return { folders: new Map(), problems: [], warnings: [] };
};
