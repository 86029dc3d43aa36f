/** What 0.4.0 has stored, in today's programs and back. */
import { testStoredBy } from "./stored.ts";

testStoredBy("4b9f905");
