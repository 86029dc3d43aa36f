/** What the last release has stored, in today's programs and back. */
import { lastRelease } from "./releases.ts";
import { testStoredBy } from "./stored.ts";

testStoredBy(lastRelease());
