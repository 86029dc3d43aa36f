/** What 0.3.0 has stored, in today's programs and back. */
import { testStoredBy } from "./stored.ts";

testStoredBy("944a26f");
