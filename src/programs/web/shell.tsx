/** The frame of every page: navigation, the choice of server, the theme, and banners about the server as a whole. */
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { StatusJson } from "../../adapters/status/status-json.ts";
import { ask, signOut } from "./ask.ts";
import { keepChoice, readChoice } from "./choices.ts";
import { commandFor } from "./command.ts";
import { Shortcuts, showShortcuts } from "./keys.tsx";
import { live } from "./live.ts";
import { State } from "./parts.tsx";
import { session } from "./session.ts";
import { Tabs } from "./tabs.tsx";
import { areTimesExact, switchTimes, When } from "./when.tsx";

/** The status of this bolt, which nearly every page needs; asked once for all of them. */
export const status = live(async () => (await ask("status", {})).status);

export function Shell({ children }: { children: ComponentChildren }): JSX.Element {
  const current = status.value.value;
  return (
    <>
      <a class="skip" href="#main">
        Skip to main content
      </a>
      <header class="top">
        <a class="brand" href="/">
          Vigo Spanner
        </a>
        <Tabs />
        <div class="side">
          <Servers status={current} />
          <Account />
        </div>
      </header>
      {current !== null && <Banners status={current} />}
      <TokenBanner />
      <main id="main">{children}</main>
      <Shortcuts />
    </>
  );
}

interface Elsewhere {
  readonly id: string;
  readonly name: string;
  /** The address of this page at that bolt. */
  readonly url: URL;
}

/**
 * Links to this same page on the other bolts, those heard most recently first. They use each bolt's API address, the
 * only one known here, which serves the pages or redirects to them.
 */
export function elsewhere(status: StatusJson): readonly Elsewhere[] {
  const found = status.bolts.flatMap(({ id, name, marks, addresses, ageMs }) => {
    const [url] = addresses.api;
    if (marks.includes("this bolt") || url === undefined || !url.startsWith("https://") || !URL.canParse(url))
      return [];
    return [{ id, name, url: new URL(location.pathname + location.search, url), ageMs }];
  });
  return found.sort((a, b) => (a.ageMs ?? Number.MAX_VALUE) - (b.ageMs ?? Number.MAX_VALUE));
}

/** Opens a link to another bolt in a new tab: the browser may not reach that bolt, and this page should stay. */
export const apart = { target: "_blank", rel: "noreferrer" } as const;

/** Opens the same page on another bolt. */
function Servers({ status: current }: { status: StatusJson | null }): JSX.Element {
  const others = current === null ? [] : elsewhere(current);
  return (
    <Menu title={`Server: ${current?.name ?? "…"}`}>
      <p>{others.length === 0 ? "No other bolt is known." : "Open this page on another bolt, in a new tab:"}</p>
      <ul>
        {others.map(({ id, name, url }) => (
          <li key={id}>
            <a href={url.href} {...apart}>
              <span>{name}</span>
              <span class="muted">{url.hostname}</span>
            </a>
          </li>
        ))}
      </ul>
    </Menu>
  );
}

function Menu({ title, children }: { title: string; children: ComponentChildren }): JSX.Element {
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const close = ({ target }: Event): void => {
      if (menu.current !== null && !menu.current.contains(target as Node)) menu.current.open = false;
    };
    document.addEventListener("click", close);
    return () => document.removeEventListener("click", close);
  }, []);
  return (
    <details class="menu" ref={menu}>
      <summary class="button">
        <span>{title}</span>
      </summary>
      <div>{children}</div>
    </details>
  );
}

const themes = ["system", "light", "dark"] as const;
type Theme = (typeof themes)[number];

function storedTheme(): Theme {
  const stored = readChoice("theme");
  return themes.find((theme) => theme === stored) ?? "system";
}

export function applyTheme(theme: Theme = storedTheme()): void {
  if (theme === "system") delete document.documentElement.dataset["theme"];
  else document.documentElement.dataset["theme"] = theme;
}

function Account(): JSX.Element {
  const me = session.value.value;
  const [theme, setTheme] = useState(storedTheme);
  const [isStuck, setStuck] = useState(false);
  const choose = (chosen: Theme): void => {
    keepChoice("theme", chosen);
    applyTheme(chosen);
    setTheme(chosen);
  };
  return (
    <Menu title="Account">
      {me !== null && (
        <p>
          Signed in as <b>{me.name}</b>, with the role {me.role}.
        </p>
      )}
      <ul>
        {themes.map((one) => (
          <li key={one}>
            <button type="button" class="plain" aria-pressed={one === theme} onClick={() => choose(one)}>
              Theme: {one} {one === theme && <span aria-hidden="true">✓</span>}
            </button>
          </li>
        ))}
        <li>
          <button type="button" class="plain" aria-pressed={areTimesExact.value} onClick={switchTimes}>
            Exact times, in UTC {areTimesExact.value && <span aria-hidden="true">✓</span>}
          </button>
        </li>
        <li>
          <button type="button" class="plain" onClick={showShortcuts}>
            Keyboard shortcuts
          </button>
        </li>
        <li>
          <button type="button" class="plain" onClick={() => void signOut().catch(() => setStuck(true))}>
            Sign out
          </button>
        </li>
      </ul>
      {isStuck && (
        <p role="alert">
          <State shape="fail">You are still signed in.</State> Try again when the server can be reached.
        </p>
      )}
    </Menu>
  );
}

function TokenBanner(): JSX.Element | null {
  const { name = "", tokenEndMs = null } = session.value.value ?? {};
  if (tokenEndMs === null) return null;
  return (
    <div class="banner" role="status">
      <State shape="warn">
        Your token expires <When ms={tokenEndMs} />
      </State>
      <span>
        That signs you out. An owner renews it with <code>{commandFor("vigocli auth token rotate", name)}</code>
      </span>
    </div>
  );
}

/** Links in a banner; a menu has all. */
const linksMax = 3;

const diskTexts: Readonly<Record<NonNullable<StatusJson["storeFailed"]>, readonly [is: string, next: string]>> = {
  full: ["is full", "Free up disk space; the server goes on by itself."],
  "read-only": ["is read-only", "Make it writable; the server goes on by itself."],
  fsync: ["failed", "The last writes may be lost. Check the disk and the log of vigosrv."],
  stopped: ["is closed", "Restart vigosrv."],
};

/** Problems of the server itself, which make every page less reliable. */
function Banners({ status: current }: { status: StatusJson }): JSX.Element {
  const { name, isolated, storeFailed, licence: license } = current;
  const [disk, next] = storeFailed === null ? ["", ""] : diskTexts[storeFailed];
  return (
    <>
      {isolated && <IsolatedBanner status={current} />}
      {storeFailed !== null && (
        <div class="banner is-bad" role="status">
          <State shape="fail">
            {name} disk {disk}
          </State>
          <span>Data is read-only. {next}</span>
        </div>
      )}
      {(license.stage === "grace" || license.stage === "blocked") && (
        <div class={`banner ${license.stage === "blocked" ? "is-bad" : ""}`} role="status">
          <State shape={license.stage === "blocked" ? "fail" : "warn"}>License limit reached</State>
          <span>
            {license.why} <a href="/license">View license</a>
          </span>
        </div>
      )}
    </>
  );
}

function IsolatedBanner({ status: current }: { status: StatusJson }): JSX.Element {
  const others = elsewhere(current).slice(0, linksMax);
  return (
    <div class="banner" role="status">
      <State shape="warn">{current.name} cannot reach any other bolt</State>
      <span>
        Data from other bolts is out of date.
        {others.length > 0 && " Open this page on "}
        {others.map(({ id, name, url }, at) => (
          <span key={id}>
            {at === 0 ? "" : at === others.length - 1 ? " or " : ", "}
            <a href={url.href} {...apart}>
              {name}
            </a>
          </span>
        ))}
        {others.length > 0 && "."}
      </span>
    </div>
  );
}
