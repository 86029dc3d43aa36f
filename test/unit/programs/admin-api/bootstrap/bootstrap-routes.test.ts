/** Where the script of /bootstrap fetches the agent from. The requests are made in this process. */
import fastify from "fastify";
import { expect, test } from "vitest";
import { addBootstrap } from "../../../../../src/programs/admin-api/bootstrap/bootstrap-routes.ts";

test("T42 the script fetches from where it was asked, and at loopback from where others are to ask", async () => {
  const app = fastify();
  const agents = (): Promise<[]> => Promise.resolve([]);
  const told = "https://east.example.com:8443";
  addBootstrap(app, { url: () => told, tlsPin: () => "ab".repeat(32), agents }, () => expect.fail("it was refused"));
  const serverAt = async (host: string): Promise<string | undefined> => {
    const { body } = await app.inject({ method: "GET", url: "/bootstrap", headers: { host } });
    return /^server='(.*)'$/mu.exec(body)?.[1];
  };
  for (const host of ["10.0.0.7:8443", "east-2.example.com", "[2001:db8::7]:8443"])
    expect(await serverAt(host)).toBe(`https://${host}`);
  for (const loopback of ["localhost:8443", "LOCALHOST", "127.0.0.1:8443", "127.9.9.9", "[::1]:8443"])
    expect(await serverAt(loopback)).toBe(told);
  for (const none of ["", "x';reboot;'", "a b", "a/b", "a\\b", "user@a"]) expect(await serverAt(none)).toBe(told);
});
