/** The commands that help with a bolt that is away, in the same words for refusals, checks and pages. */

/** Ends the drained and the dead state of a bolt. */
export function activateCommand(name: string): string {
  return `vigocli spanner bolt activate ${name}`;
}

export function declareDeadCommand(name: string): string {
  return `vigocli spanner bolt drain ${name} --dead`;
}

/** The next step of a command that bolts with these names have not answered. */
export function silentAdvice(names: readonly string[]): string {
  const [name = "NAME", it = "a bolt"] = names.length === 1 ? [names[0], "it"] : [];
  return (
    `start ${names.join(", ")}. If ${it} stays down, run ${declareDeadCommand(name)}, ` +
    "or vigocli server promote on its standby. For the cause, or if that is done already, run vigocli doctor"
  );
}
