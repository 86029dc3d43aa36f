/** What 0.2.0 has stored, in today's programs and back. */
import { testStoredBy } from "./stored.ts";

testStoredBy("b6c7d85");
