/** Sets up a server's sign-ins through identity providers, with the machine's proxy and the server's log. */
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { LogRateLimit } from "../../adapters/os/log-rate-limit.ts";
import type { Log } from "../../adapters/os/log.ts";
import { machineSettings } from "../../adapters/os/proxy-settings.ts";
import { SignIns, type SignInOptions } from "../admin-api/sign-in/sign-ins.ts";

export function signInsOf(config: ServerConfig, log: Log, server: Pick<SignInOptions, "apiUrl" | "nowMs">): SignIns {
  const limit = new LogRateLimit();
  return new SignIns(config.signIn, {
    ...server,
    dataDir: config.dataDir,
    proxies: () => machineSettings(),
    onRefused: ({ message, ...refusal }, facts) => {
      const { isWritten, suppressed } = limit.take(refusal.code, performance.now());
      const { providerSays, ...caller } = Object.fromEntries(facts);
      const fields = { why: message, ...refusal, ...(providerSays !== undefined && { providerSays }), caller };
      if (isWritten) log.warn("a sign-in failed", { ...fields, ...(suppressed > 0 && { suppressed }) });
    },
  });
}
