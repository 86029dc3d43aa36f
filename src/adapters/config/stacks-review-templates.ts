/** Reviews templates, and plain files that look like one before a publish. */
import type { Reviewer } from "./stacks-reviewer.ts";

export const templateReviewers: readonly Reviewer[] = [];
