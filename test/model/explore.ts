/** Breadth-first search through all states of a model, so a counterexample is a shortest one. */

export type Step<State> = readonly [label: string, to: State];

export interface Model<State> {
  readonly initial: State;
  steps(state: State): Iterable<Step<State>>;
  /** The promise that this state breaks. */
  violation(state: State): string | null;
  /** Equal for states with the same future; by default all of the state. */
  key?(state: State): string;
}

export interface Exploration {
  readonly violation: string | null;
  readonly trace: readonly string[];
  readonly states: number;
}

type Path = { readonly label: string; readonly before: Path } | null;

export function explore<State extends object>(model: Model<State>): Exploration {
  const keyOf = (state: State): string => model.key?.(state) ?? Object.values(state).join("|");
  const seen = new Set([keyOf(model.initial)]);
  const frontier: [State, Path][] = [[model.initial, null]];
  while (frontier.length > 0) {
    for (const [state, before] of frontier.splice(0)) {
      for (const [label, to] of model.steps(state)) {
        const key = keyOf(to);
        if (seen.has(key)) continue;
        seen.add(key);
        const violation = model.violation(to);
        const path = { label, before };
        if (violation !== null) return { violation, trace: traceOf(path), states: seen.size };
        frontier.push([to, path]);
      }
    }
  }
  return { violation: null, trace: [], states: seen.size };
}

function traceOf(path: Path): string[] {
  return path === null ? [] : [...traceOf(path.before), path.label];
}
