/** The pace at which a server, real or simulated, recovers from a failed write (SV-33). */

/** How often a failed disk is checked. */
export const recoveryEveryMs = 10_000;
/** The least time between two restarts, so that peers and agents do not lose the server again and again. */
export const recoveryRestMs = 60_000;
