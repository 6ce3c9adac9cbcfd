"use strict";

/** @type {(parent: ParentNode, selector: string) => HTMLElement[]} */
const all = (parent, selector) => [.../** @type {NodeListOf<HTMLElement>} */ (parent.querySelectorAll(selector))];

// The style sheet shrinks a figure's letters until its longest line fits.
for (const figure of all(document, "pre > code.language-text")) {
  const widths = figure.textContent.split("\n").map((line) => [...line].length);
  figure.style.setProperty("--columns", String(Math.max(1, ...widths)));
}

// Markdown has no headers for rows. In a table whose first header is empty, the first column holds them.
for (const table of document.querySelectorAll("main table:has(thead th:first-child:empty)")) {
  /** @type {(cell: Element, tag: "td" | "th") => HTMLTableCellElement} */
  const retag = (cell, tag) => {
    const other = document.createElement(tag);
    other.append(...cell.childNodes);
    cell.replaceWith(other);
    return other;
  };
  table.querySelectorAll("thead th:empty").forEach((cell) => retag(cell, "td"));
  table.querySelectorAll("tbody td:first-child").forEach((cell) => (retag(cell, "th").scope = "row"));
}

// mdBook gives this label the attributes of a button, but neither its role nor its keys.
const sidebarToggle = document.getElementById("mdbook-sidebar-toggle");
if (sidebarToggle) {
  sidebarToggle.role = "button";
  sidebarToggle.tabIndex = 0;
  sidebarToggle.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    sidebarToggle.click();
  });
}

// The book's title leads to the front page, which is in the same folder as this script.
for (const title of all(document, ".menu-title")) {
  const link = document.createElement("a");
  link.href = new URL("index.html", /** @type {HTMLScriptElement} */ (document.currentScript).src).href;
  link.append(...title.childNodes);
  title.append(link);
}

// The first press of Tab offers a way past the sidebar.
for (const main of all(document, "main")) {
  main.id ||= "main-text";
  const skip = Object.assign(document.createElement("a"), { className: "skip", href: `#${main.id}` });
  skip.textContent = "Skip to the text";
  skip.addEventListener("click", (event) => {
    // The address may hold a run, which following the link would replace.
    event.preventDefault();
    // If the text stayed focusable, a click on it would send the next Tab back to its top.
    main.tabIndex = -1;
    main.addEventListener("blur", () => main.removeAttribute("tabindex"), { once: true });
    main.focus();
  });
  document.body.prepend(skip);
}

// mdBook scrolls the sidebar to this page's entry, and Chromium would send the first Tab there.
if (!location.hash) {
  document.body.tabIndex = -1;
  document.body.focus({ preventScroll: true });
  document.body.removeAttribute("tabindex");
}

// What may scroll sideways must be within reach of the keyboard.
all(document, "main pre > code, main .table-wrapper").forEach((box) => (box.tabIndex = 0));

// A phone shows no scroll bar, so a figure that is wider than the screen says so.
for (const figure of all(document, 'pre > code.language-text, main p:has(> img[src^="drawings/"])')) {
  new ResizeObserver(() => {
    if (figure.classList.toggle("scrolls", figure.scrollWidth > figure.clientWidth)) figure.tabIndex = 0;
  }).observe(figure);
}

// The recorded drawings of a story, one at a time.
all(document, ".story:not(.hunt)").forEach((story) => {
  const steps = all(story, ".step");
  const [withoutRule, withRule] = all(story, ".run");
  const controls = document.createElement("div");
  let current = steps[0];

  /** @type {(name: string, label: string, target: () => HTMLElement) => HTMLButtonElement} */
  function button(name, label, target) {
    const element = controls.appendChild(document.createElement("button"));
    element.name = name;
    // Without this, Safari does not focus a clicked button, and the arrow keys would turn the page.
    element.tabIndex = 0;
    element.textContent = label;
    element.addEventListener("click", () => {
      show(target());
      if (story.getBoundingClientRect().top < 0) story.scrollIntoView();
    });
    return element;
  }

  /**
   * The step of `run` that draws a scene. A run that ends earlier gives its last.
   * @type {(run: HTMLElement, scene?: string) => HTMLElement}
   */
  const drawing = (run, scene) => all(run, `[data-scene="${scene}"]:not(.asks), :scope > :last-child`)[0];
  /** @param {HTMLElement} run */
  const sameSceneIn = (run) => (run.contains(current) ? current : drawing(run, current.dataset.scene));

  const switches = new Map([
    [withoutRule, button("without", "Without the rule", () => sameSceneIn(withoutRule))],
    [withRule, button("with", "With the rule", () => sameSceneIn(withRule))],
  ]);
  const back = button("back", "Back", () => steps[steps.indexOf(current) - 1]);
  const next = button("next", "", () => following().step);

  function following() {
    const step = steps[steps.indexOf(current) + 1];
    if (current.nextElementSibling) return { step, label: current.matches(".asks") ? "Show the answer" : "Next scene" };
    if (withRule.contains(current)) return { step: steps[0], label: "Start again" };
    // The runs are the same until the fork.
    return { step: drawing(withRule, story.dataset.fork), label: "Now with the rule" };
  }

  /** @param {HTMLElement} step */
  function show(step) {
    current = step;
    for (const other of steps) other.classList.toggle("away", other !== step);
    for (const [run, element] of switches) {
      run.classList.toggle("away", !run.contains(step));
      element.setAttribute("aria-pressed", String(run.contains(step)));
    }
    back.disabled = !step.previousElementSibling?.matches(".step");
    next.textContent = following().label;
  }

  controls.className = "controls";
  withoutRule.before(controls);
  show(steps[0]);
  story.setAttribute("aria-live", "polite");
  // mdBook would turn the page on these keys. A figure that runs replaces this handler with its own.
  story.tabIndex = -1;
  story.onkeydown = (event) => {
    const element = { ArrowLeft: back, ArrowRight: next }[event.key];
    if (!element || event.altKey || event.metaKey) return;
    event.stopPropagation();
    element.click();
  };
});

/** @type {Map<string, Promise<unknown>>} */
const loading = new Map();

/**
 * Adds a script or a style sheet to the page, once. Unlike `fetch` and modules, that also works in a book that is opened from a folder.
 * @param {string} path
 */
function load(path) {
  const promise =
    loading.get(path) ??
    new Promise((resolve, reject) => {
      const element = path.endsWith(".css")
        ? Object.assign(document.createElement("link"), { rel: "stylesheet", href: path })
        : Object.assign(document.createElement("script"), { src: path });
      element.onload = resolve;
      element.onerror = () => {
        loading.delete(path);
        reject(new Error(`${path} does not load`));
      };
      document.head.append(element);
    });
  loading.set(path, promise);
  return promise;
}

/** Calls `action` when the element first comes into sight. @type {(element: Element, action: () => unknown) => void} */
function whenInSight(element, action) {
  const observer = new IntersectionObserver((entries) => {
    if (!entries.some((entry) => entry.isIntersecting)) return;
    observer.disconnect();
    action();
  });
  observer.observe(element);
}

/** Figures start one after another, so that no figure starts twice at once. @type {Promise<unknown>} */
let starting = Promise.resolve();
/** @param {() => unknown} action */
const inTurn = (action) => (starting = starting.then(action));

// A story starts when it comes into sight, and a hunt waits for its button. Both start if the address names them.
for (const figure of all(document, "figure[data-cluster]")) {
  const { cluster = "", run } = figure.dataset;
  const start = document.createElement("button");
  const failure = Object.assign(document.createElement("p"), { role: "alert" });
  const label = figure.matches(".hunt") ? "▶ Start this hunt" : "▶ Run this story";
  const isLinked = () => new URLSearchParams(location.hash.slice(1)).get("run") === run;

  const open = async (takesFocus = document.activeElement === start) => {
    Object.assign(start, { disabled: true, textContent: "Loading…" });
    try {
      await Promise.all(["live/page.css", "live/page.js", `live/${cluster}.js`].map(load));
      // These two come from the scripts that were just loaded.
      const { startFigure, liveClusters } = /** @type {any} */ (globalThis);
      figure.querySelector(".live")?.remove();
      figure.removeAttribute("aria-live");
      await startFigure(figure, liveClusters[cluster], run);
      figure.classList.add("running");
      if (takesFocus) all(figure, ".live :is([data-key=next], .node)")[0].focus({ preventScroll: true });
      failure.textContent = "";
    } catch (error) {
      figure.classList.remove("running", "runnable");
      failure.textContent = `This figure cannot run here: ${error instanceof Error ? error.message : error}`;
    }
    Object.assign(start, { disabled: false, textContent: label });
  };
  const openLinked = () => {
    // A reader who returns to the page may have read on since they used this figure.
    const isReturning = document.documentElement.matches(".returning");
    if (isLinked()) inTurn(() => open(!isReturning).then(() => isReturning || figure.scrollIntoView()));
  };
  const openOnce = () => inTurn(() => figure.matches(".running") || open());

  Object.assign(start, { name: "run", textContent: label, tabIndex: 0, onclick: openOnce });
  figure.classList.add("runnable");
  figure.insertBefore(start, figure.querySelector(".controls")).after(failure);
  addEventListener("hashchange", openLinked);
  openLinked();
  // The page for printing has the stories of every exercise, which are too many to run at once.
  if (figure.matches(".hunt") || location.pathname.endsWith("/print.html")) continue;
  // Wait until the page has scrolled to its link, which a figure further up would push out of sight.
  addEventListener("load", () => inTurn(() => whenInSight(figure, openOnce)));
}

// A playground loads its code when it first comes into sight.
for (const place of all(document, "[data-playground]")) {
  whenInSight(place, async () => {
    try {
      await Promise.all(["live/page.css", "live/page.js", `live/${place.dataset.playground}.js`].map(load));
      /** @type {any} */ (globalThis).startPlayground(place);
    } catch (error) {
      place.role = "alert";
      place.textContent = `This playground cannot run here: ${error instanceof Error ? error.message : error}`;
    }
  });
}
