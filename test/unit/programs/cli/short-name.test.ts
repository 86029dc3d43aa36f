/** The warning about a server with a short name. */
import { expect, test } from "vitest";
import { shortNameWarning } from "../../../../src/adapters/status/trouble-text.ts";

test("the first address of a token or an invite is warned of when its name has no dot", () => {
  for (const short of ["east-1:1530", "https://east-1:8443"])
    expect(shortNameWarning([short])?.says).toContain("short name east-1,");
  for (const fine of ["east-1.example.com:1530", "localhost:1530", "https://[::1]:8443", "192.0.2.1:1530"])
    expect(shortNameWarning([fine, "east-1:1530"])).toBeNull();
});
