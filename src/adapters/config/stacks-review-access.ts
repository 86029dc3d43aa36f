/** Reviews users, their keys and the files that give them rights before a publish. */
import type { Reviewer } from "./stacks-reviewer.ts";

export const accessReviewers: readonly Reviewer[] = [];
