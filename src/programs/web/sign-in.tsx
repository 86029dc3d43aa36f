/** The page `/sign-in`, which identifies the server and takes a token. A link of `vigocli web` has a code after #. */
import type { JSX, TargetedSubmitEvent } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { SignInDetails } from "../admin-api/web/page-orders.ts";
import { RefusedByServer, signIn } from "./ask.ts";
import { now } from "./live.ts";
import { Cli, State } from "./parts.tsx";
import { printable } from "./printable.ts";
import type { SessionEnd } from "../admin-api/access/access-json.ts";
import { signInPaths } from "../admin-api/words.ts";

const endTexts: Readonly<Record<SessionEnd, string>> = {
  idle: "no page was open for 15 minutes.",
  old: "a session lasts 12 hours at most.",
  expired: "your token has expired. An owner can rotate it.",
  revoked: "your token was revoked or rotated.",
  lapsed: "your sign-in has expired, or no longer gives you your role.",
  ended: "an owner ended your session.",
  crowded: "too many browsers were signed in, and this one was idle the longest.",
  unknown: "the server does not know your session any more, as after a restart.",
};

export function SignIn(): JSX.Element {
  const [server, setServer] = useState<SignInDetails | null>(null);
  const [wrong, setWrong] = useState<string | null>(null);
  /** Set when the provider has sent the browser here for the sake of another window. */
  const aim = new URLSearchParams(location.search).get("for");
  const [code] = useState(location.hash.slice(1));
  const [isDone, setDone] = useState(false);
  const [isBusy, setBusy] = useState(false);
  /** The time of the next try, by the clock `now`; 0: at once. */
  const [nextAtMs, setNextAt] = useState(0);
  const waitS = nextAtMs === 0 ? 0 : Math.max(0, Math.ceil((nextAtMs - now.value) / 1_000));
  const enter = async (proof: string): Promise<void> => {
    setBusy(true);
    try {
      await signIn(proof);
      if (aim === "again") setDone(true);
      else location.replace(targetOf(location.search));
    } catch (caught) {
      const isRefused = caught instanceof RefusedByServer;
      setWrong(isRefused ? refusalOf(caught) : "The server cannot be reached.");
      const told = isRefused ? caught.retryAfterS : undefined;
      setNextAt(told === undefined ? 0 : performance.now() + 1_000 * told);
      setBusy(false);
    }
  };
  useEffect(() => {
    document.title = "Sign in · Vigo Spanner";
    void fetch("/api/v1/web/server").then(async (response) =>
      setServer(printable((await response.json()) as SignInDetails)),
    );
    const takeLink = (): void => {
      const { hash, href } = location;
      if (hash === "") return;
      // The code works once, and must not stay in the browser's history.
      history.replaceState(null, "", location.pathname + location.search);
      if (aim !== "terminal") void enter(new URL(`/sign-in${hash}`, href).href);
    };
    takeLink();
    // A link that is opened in this tab changes only the part after #, and loads no document.
    addEventListener("hashchange", takeLink);
  }, []);
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const token = new FormData(event.currentTarget).get("token");
    if (typeof token === "string" && token.trim() !== "") void enter(token.trim());
  };
  // Anybody can write such a link, so the page offers nothing but hex digits for pasting into a terminal.
  if (aim === "terminal" && /^[\da-f]{32}$/u.test(code)) return <TerminalCode code={code} />;
  if (isDone) return signedInAgain;
  const issuer = server?.issuer;
  return (
    <main class="sign">
      <h1>Vigo Spanner</h1>
      {server !== null && server.signedOut !== null && (
        <p role="status">
          <State shape="warn">You were signed out:</State> {endTexts[server.signedOut]}
        </p>
      )}
      {issuer !== undefined && (
        <a class="button main" href={`${signInPaths.start}?to=${encodeURIComponent(targetOf(location.search))}`}>
          Sign in with {new URL(issuer).hostname}
        </a>
      )}
      <form onSubmit={submit}>
        <label for="token">Token{server === null ? "" : ` for ${server.name}`}</label>
        <input id="token" name="token" type="password" autocomplete="current-password" spellcheck={false} />
        <p role="alert">{wrong !== null && <State shape="fail">{wrong}</State>}</p>
        <button type="submit" class={issuer === undefined ? "main" : undefined} disabled={isBusy || waitS > 0}>
          {isBusy ? "Signing in…" : waitS > 0 ? `Next try in ${waitS} s` : "Sign in"}
        </button>
      </form>
      <div>
        <p class="muted">Or get a link that signs you in. On this server, run:</p>
        <Cli>sudo vigocli web</Cli>
      </div>
      {server !== null && <Identity server={server} />}
    </main>
  );
}

function TerminalCode({ code }: { code: string }): JSX.Element {
  return (
    <main class="sign">
      <h1>Your code for vigocli</h1>
      <p>
        Paste it where <code>vigocli login</code> is waiting. It works once, within five minutes.
      </p>
      <Cli kind="text">{code}</Cli>
      <p class="muted">If somebody else sent you this link, close the page: the code would sign them in as you.</p>
    </main>
  );
}

const signedInAgain = (
  <main class="sign">
    <h1>You have signed in again</h1>
    <p>Close this tab, and confirm your order.</p>
  </main>
);

function refusalOf({ message, next }: RefusedByServer): string {
  return next === undefined ? message : `${message} Next: ${next}.`;
}

function Identity({ server: { tlsPin } }: { server: SignInDetails }): JSX.Element {
  return (
    <details>
      <summary class="muted">Where is the token, and is this the right server?</summary>
      <p class="muted">
        An owner creates tokens on the page Access. The admin token is in <code>secrets/admin.token</code> of the
        server's data directory. The certificate's pin must be the one that <code>vigocli spanner identity</code> prints
        there: <code>{tlsPin}</code>
      </p>
    </details>
  );
}

/** Where to go afterwards: a page of this server and nothing else. */
export function targetOf(search: string): string {
  const to = new URLSearchParams(search).get("to") ?? "/";
  const isOwn = URL.parse(to, location.origin)?.origin === location.origin;
  return isOwn && to.startsWith("/") ? to : "/";
}
