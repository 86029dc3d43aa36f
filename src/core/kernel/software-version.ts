/** The version of this package, as in package.json: programs print it, bolts and agents report it. */
export const softwareVersion = "0.1.0";

/**
 * The highest level of catalogs, policies and runs that this build reads. Agents and bolts report it, so that none is
 * sent data it would have to refuse. It rises by one with each version that adds a field or a kind to one of these. A
 * new field of a message, which older builds ignore, is no reason.
 */
export const softwareLevel = 4;
