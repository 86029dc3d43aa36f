/** What 0.2.0 and 0.3.0 have stored, in today's programs and back. */
import { testStoredBy } from "./stored.ts";

testStoredBy("b6c7d85");
testStoredBy("944a26f");
