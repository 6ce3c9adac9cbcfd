// Returns the reader to their place after a reload, or after a visit to another page. The browser would restore a distance
// from the top, which is wrong once a figure above that place has started and changed its height.
"use strict";
{
  const root = document.documentElement;
  const main = document.querySelector("main") ?? document.body;
  const key = `place ${location.pathname}`;

  const save = () => {
    const tops = [...main.children].map((it) => it.getBoundingClientRect().top);
    // The first block that begins on the screen, or else the one that fills it.
    const first = tops.findIndex((top) => top > 0 && top < innerHeight);
    const index = first >= 0 ? first : tops.findLastIndex((top) => top < 0);
    sessionStorage.setItem(key, JSON.stringify({ hash: location.hash, index, top: tops[index] }));
  };

  /**
   * Keeps a block at this distance from the top of the screen, until the reader does something. Meanwhile, the class
   * `returning` tells the figure that the address names not to scroll to itself.
   * @type {(block: Element, top: number) => void}
   */
  const hold = (block, top) => {
    let aligned = { y: NaN, height: NaN };
    const align = () => {
      if (!root.matches(".returning")) return;
      scrollBy({ top: block.getBoundingClientRect().top - top, behavior: "instant" });
      aligned = { y: scrollY, height: main.offsetHeight };
    };
    const release = () => root.classList.remove("returning");

    root.classList.add("returning");
    addEventListener("load", () => new ResizeObserver(align).observe(main));
    for (const kind of ["keydown", "pointerdown", "click", "wheel", "hashchange"])
      addEventListener(kind, release, true);
    // Dragging the scroll bar causes none of those events.
    addEventListener("scroll", () => main.offsetHeight === aligned.height && scrollY !== aligned.y && release());
  };

  try {
    const place = JSON.parse(sessionStorage.getItem(key) ?? "null");
    const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
    const block = visit.type !== "navigate" && place?.hash === location.hash && main.children[place.index];
    if (block) hold(block, place.top);
    addEventListener("pagehide", save);
  } catch {
    // Without storage, the browser's own restoration has to do.
  }
}
