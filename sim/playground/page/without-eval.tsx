/**
 * Keeps zod from trying `eval`, which the page's policy forbids and Firefox reports. Zod tries it when the first schema
 * is made, so a script imports this file before any other.
 */
import { config } from "zod";

config({ jitless: true });
