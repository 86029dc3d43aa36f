/** One step of the story: a command line, or a request. */
export interface Step {
  readonly at?: string;
  readonly program?: string;
  readonly words?: readonly string[];
  readonly method?: string;
  readonly path?: string;
  readonly body?: unknown;
  /** Played just before; its answer is not compared. */
  readonly before?: Step;
}

export const story: readonly Step[];
