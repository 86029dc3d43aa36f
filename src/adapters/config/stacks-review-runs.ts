/** Reviews guards, checks and private files before a publish. */
import type { Reviewer } from "./stacks-reviewer.ts";

export const runReviewers: readonly Reviewer[] = [];
