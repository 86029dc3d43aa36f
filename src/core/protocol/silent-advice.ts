/** The next step of a command that bolts with these names have not answered. */
export function silentAdvice(names: readonly string[]): string {
  const [name = "NAME", it = "a bolt"] = names.length === 1 ? [names[0], "it"] : [];
  return (
    `start ${names.join(", ")}. If ${it} stays down, run vigocli spanner bolt drain ${name} --dead, ` +
    "or vigocli server promote on its standby. For the cause, or if that is done already, run vigocli doctor"
  );
}
