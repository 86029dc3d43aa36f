/** The row of pages in the top bar. Where it does not fit it scrolls, and an arrow marks each side that hides some. */
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";

const pages = [
  ["/", "Overview"],
  ["/spanner", "Bolts"],
  ["/envoys", "Envoys"],
  ["/runs", "Runs"],
  ["/policy", "Policy"],
  ["/enrollment", "Enrollment"],
  ["/license", "License"],
  ["/access", "Access"],
  ["/audit", "Audit"],
] as const;

export function Tabs(): JSX.Element {
  const row = useRef<HTMLDivElement>(null);
  const [hidesLeft, setHidesLeft] = useState(false);
  const [hidesRight, setHidesRight] = useState(false);
  const look = (): void => {
    const { scrollLeft = 0, scrollWidth = 0, clientWidth = 0 } = row.current ?? {};
    setHidesLeft(scrollLeft > 8);
    setHidesRight(scrollWidth - clientWidth - scrollLeft > 8);
  };
  useEffect(() => {
    if (row.current === null) return undefined;
    row.current.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "nearest" });
    const observer = new ResizeObserver(look);
    observer.observe(row.current);
    return () => observer.disconnect();
  }, []);
  const move = (side: 1 | -1): void => row.current?.scrollBy({ left: side * 0.8 * row.current.clientWidth });
  const [at] = pages.findLast(([path]) => location.pathname.startsWith(path)) ?? [];
  return (
    <nav class="tabs" aria-label="Pages">
      {hidesLeft && <button type="button" class="before" aria-label="Earlier pages" onClick={() => move(-1)} />}
      <div class="pages" ref={row} onScroll={look}>
        {pages.map(([path, name]) => (
          <a key={path} href={path} aria-current={at === path ? "page" : undefined}>
            {name}
          </a>
        ))}
      </div>
      {hidesRight && <button type="button" class="after" aria-label="More pages" onClick={() => move(1)} />}
    </nav>
  );
}
