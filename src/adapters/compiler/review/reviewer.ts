/**
 * Defines a reviewer, which looks for one sort of mistake in resources. review.ts runs all reviewers before a publish.
 */
import type { Resource } from "../../../core/policy/resource.ts";
import type { Complaint, Path } from "../../yaml/problem.ts";
import type { StacksFiles } from "../files.ts";
import type { Written } from "../entries.ts";

export interface Remark extends Complaint {
  /** The place within the resource, with keys as its file spells them: `["authorized_keys", 2]`. */
  readonly field?: Path;
  /** Stops the publish; only for what no sound policy can rely on. */
  readonly refuses?: boolean;
  /** It is one of the `mistakes` of its crate, and says how to write what may be meant. Any other remark is a warning. */
  readonly isMistake?: boolean;
}

export interface Reviewer {
  /**
   * Whether to review a resource, judged before its variables are filled in, because filling them for every line is
   * slow.
   */
  readonly concerns: (written: Resource) => boolean;
  /** `resource` has the values of its crate and a line. `{{ envoy.* }}` is still open, and braces are still escaped. */
  readonly review: (
    resource: Resource,
    origin: { readonly written: Resource; readonly entry: Written; readonly files: StacksFiles },
  ) => readonly Remark[];
}
