/** Tells an operator what to do when the disk of a primary keeps it from handing its machines to its standby. */

/**
 * Why a primary cannot hand its machines over, and how its standby gets them all the same; null if it can. A server
 * whose disk hangs cannot even stop in order.
 */
export function whyStuck(
  name: string,
  states: readonly string[],
  isFailed: boolean,
): { readonly why: string; readonly next: string } | null {
  const promote = `then, on its standby, run vigocli server promote ${name}`;
  if (states.includes("hung"))
    return {
      why: `the disk of ${name} hangs`,
      next: `end vigosrv on ${name} with SIGKILL, or switch ${name} off; ${promote}`,
    };
  if (!isFailed && !states.includes("deleted")) return null;
  return { why: `the disk of ${name} takes no writes`, next: `stop vigosrv on ${name}; ${promote}` };
}
