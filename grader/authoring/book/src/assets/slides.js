// Presents a deck. A slide is a `section` with one page, or with a live figure and a page for each of its key frames.
"use strict";
{
  /** @typedef {import("../../../../stories/page/book.js").SlideFigure} SlideFigure */

  /** @type {(selector: string, parent?: ParentNode) => HTMLElement[]} */
  const find = (selector, parent = document) =>
    [...parent.querySelectorAll(selector)].map((it) => /** @type {HTMLElement} */ (it));
  const slides = find("main > section");
  const [nav] = find("nav");
  /** The current slide, and how many of its pauses or key frames have been passed. */
  let index = 0;
  let step = 0;
  /** The live figure of each slide, once it has loaded. @type {Map<HTMLElement, SlideFigure>} */
  const figures = new Map();
  /** @type {Window | null} */
  let speaker = null;
  /**
   * What the page knew before a reload. The browser keeps it with the address.
   * @type {{step?: number, place?: SlideFigure["place"], startTime?: number}}
   */
  const earlier = history.state ?? {};
  /** When the speaker view's clock started, if that view is open or is about to open again. */
  let startTime = earlier.startTime;
  /** Whether the focus has last moved by the keyboard. */
  let isTabbing = false;

  /** Shrinks the text of a crowded page, but not so far that the back row cannot read it. @param {HTMLElement} page */
  const fit = (page) => {
    for (let size = 32; size >= 22; size--) {
      page.style.setProperty("--size", `${size}px`);
      const boxes = [page, ...find("figure, .words, .caption, .still:has(.card), pre", page)];
      const overflows = boxes.some((it) => it.scrollHeight > it.clientHeight || it.scrollWidth > it.clientWidth);
      const reachesMargin = find(":scope > :not(.key-frame)", page).some((it) => it.offsetTop + it.offsetHeight > 670);
      if (!overflows && !reachesMargin) return;
    }
  };

  /** A figure that runs takes the place of its key frames. @param {HTMLElement} slide */
  const pagesOf = (slide) => find(".page", slide).slice(0, find("figure", slide).length || undefined);
  /** @param {HTMLElement} slide */
  const lastStep = (slide) => Math.max(pagesOf(slide).length - 1, find(".step", pagesOf(slide)[0]).length);

  /** @type {Map<string, Promise<unknown>>} */
  const loaded = new Map();
  /** Unlike `fetch` and modules, these elements also load from a folder. @param {string} path */
  const load = (path) => {
    const element = path.endsWith(".css")
      ? Object.assign(document.createElement("link"), { rel: "stylesheet", href: path })
      : Object.assign(document.createElement("script"), { src: path });
    const loading = () =>
      new Promise((onload, onerror) => document.head.append(Object.assign(element, { onload, onerror })));
    return loaded.get(path) ?? loaded.set(path, loading()).get(path);
  };

  /** Starts the live figure of a slide, which also draws the slide's key frames. @param {HTMLElement} slide */
  const loadFigure = async (slide) => {
    const [figure] = find("figure", slide);
    const page = /** @type {HTMLElement} */ (figure.parentElement);
    const refresh = () => slide === slides[index] && show(index, step);
    try {
      await Promise.all(["live/page.css", "live/page.js", `live/${figure.dataset.cluster}.js`].map(load));
      const { startSlide } = /** @type {any} */ (globalThis);
      /** @type {SlideFigure} */
      const started = await startSlide(figure, find(".key-frame", slide), refresh);
      if (slide === firstSlide && earlier.place) started.resume?.(earlier.place);
      figures.set(slide, started);
    } catch (error) {
      console.error("This figure cannot run here, so the slide shows its recorded states.", error);
      page.remove();
    }
    figure.ariaBusy = "false";
    refresh();
  };

  /** Loads the figures one by one, the current slide's first. A browser does not wait for them when it prints. */
  const loadFigures = async () => {
    const pending = new Set(find("section:has(figure)"));
    find("figure").forEach((it) => (it.ariaBusy = "true"));
    while (pending.size > 0) {
      const slide = pending.has(slides[index]) ? slides[index] : [...pending][0];
      pending.delete(slide);
      await loadFigure(slide);
    }
  };

  /** Hides or reveals the answers to all questions, and the text after all pauses. @param {boolean} areHidden */
  const hideAnswers = (areHidden) => find(".step").forEach((it) => it.classList.toggle("waiting", areHidden));
  const isOverview = () => document.body.matches(".overview");

  /** @type {(newIndex: number, newStep?: number) => void} */
  const show = (newIndex, newStep = 0) => {
    const slide = slides[newIndex];
    if (!slide) return;
    // Only stepping back enters a slide at its end. Otherwise, a story must not open at its answer.
    const startsOver = newIndex !== index && newStep === 0;
    index = newIndex;
    step = Math.min(newStep, lastStep(slide));
    if (startsOver) figures.get(slide)?.rewind();
    const page = pagesOf(slide)[step] ?? pagesOf(slide)[0];
    find(".page").forEach((it) => it.classList.toggle("shown", it === page));
    hideAnswers(true);
    find(".step", page).forEach((it, place) => it.classList.toggle("waiting", place >= step));
    if (isOverview()) slide.scrollIntoView({ block: "nearest" });
    else fit(page);
    remember();
    drawSpeakerView();
  };

  /** Browsers limit how often a page may change its history, so this skips a state that is there already. */
  const remember = () => {
    const isWaiting = slides[index] === firstSlide && !figures.has(firstSlide);
    const state = { step, place: isWaiting ? earlier.place : figures.get(slides[index])?.place, startTime };
    if (location.hash === `#${index + 1}` && JSON.stringify(state) === JSON.stringify(history.state)) return;
    history.replaceState(state, "", `#${index + 1}`);
  };

  /** @param {number | undefined} time */
  const setStartTime = (time) => {
    startTime = time;
    remember();
  };

  const isLoading = () => find("figure[aria-busy=true]", slides[index]).length > 0;
  const forward = () => {
    if (isOverview()) return show(index + 1);
    if (isLoading() || figures.get(slides[index])?.forward()) return;
    if (step < lastStep(slides[index])) show(index, step + 1);
    else show(index + 1);
  };
  const back = () => {
    if (isOverview()) return show(index - 1);
    if (figures.get(slides[index])?.back()) return;
    if (step > 0) show(index, step - 1);
    else show(index - 1, Infinity);
  };

  /** @param {boolean} isOpen */
  const setOverview = (isOpen) => {
    document.body.classList.toggle("overview", isOpen);
    show(index, step);
  };

  /** @param {string} selector */
  const openDialog = (selector) => /** @type {HTMLDialogElement} */ (find(selector)[0]).showModal();

  /** @param {string} edition One of `slides`, `notes` and `questions`, which the style sheet tells apart. */
  const printDeck = async (edition) => {
    await figuresLoaded;
    document.body.dataset.print = edition;
    print();
  };

  const openSpeakerView = () => {
    if (speaker && !speaker.closed) return speaker.focus();
    // An empty window belongs to this page's origin, even if the page is a file, so this script can draw in it.
    speaker = open("", "", "width=1200,height=720");
    if (!speaker) {
      setStartTime(undefined);
      return alert("The browser has blocked the speaker view. Allow pop-ups for this page, and press S again.");
    }
    const { head, body } = speaker.document;
    for (const sheet of find("figure").length > 0 ? ["slides.css", "live/page.css"] : ["slides.css"])
      head.append(
        Object.assign(document.createElement("link"), { rel: "stylesheet", href: new URL(sheet, location.href) }),
      );
    speaker.document.title = `Notes: ${document.title}`;
    body.className = "speaker";
    body.innerHTML =
      "<div inert></div><header><b></b> <button>Reset the clock</button><br><span></span></header><article></article>";
    find("button", body)[0].onclick = () => setStartTime(Date.now());
    speaker.addEventListener("keydown", onKey);
    speaker.addEventListener("resize", drawSpeakerView);
    speaker.onpagehide = () => setStartTime(undefined);
    speaker.setInterval(drawClock, 1000);
    setStartTime(startTime ?? Date.now());
    drawSpeakerView();
  };

  const drawSpeakerView = () => {
    if (!speaker || speaker.closed) return;
    const { body } = speaker.document;
    const next = slides[index + 1] && find(".page:not(:has(figure))", slides[index + 1])[0];
    const copies = (/** @type {Node[]} */ nodes) => nodes.filter(Boolean).map((it) => it.cloneNode(true));
    body.style.setProperty("--scale", String(Math.min(speaker.innerWidth / 2400, speaker.innerHeight / 1330)));
    find("div", body)[0].replaceChildren(...copies([...find(".shown"), next]));
    find(".page:not(.shown) .waiting", body).forEach((it) => it.classList.remove("waiting"));
    // The speaker also sees the texts of a story that the slide leaves out.
    find("article", body)[0].replaceChildren(...copies(find(".for-speaker, aside", slides[index])));
    drawClock();
  };

  const drawClock = () => {
    if (!speaker || speaker.closed || !startTime) return;
    const planned = (/** @type {number} */ count) =>
      slides.slice(0, count).reduce((sum, it) => sum + Number(it.dataset.minutes), 0);
    const seconds = Math.floor((Date.now() - startTime) / 1000);
    const [header, clock, plan] = find("header, header > b, header > span", speaker.document);
    const total = planned(slides.length);
    clock.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
    plan.textContent = `Slide ${index + 1} of ${slides.length}`;
    if (total > 0) plan.textContent += `, planned for minutes ${planned(index)} to ${planned(index + 1)} of ${total}`;
    header.classList.toggle("late", total > 0 && seconds > 60 * planned(index + 1));
  };

  /** @type {[keys: string[], action: () => unknown][]} */
  const KEYS = [
    [["ArrowRight", "PageDown", " "], forward],
    [["ArrowLeft", "PageUp", "Backspace"], back],
    [["ArrowDown"], () => show(index + 1)],
    [["ArrowUp"], () => show(index - 1)],
    [["Home"], () => show(0)],
    [["End"], () => show(slides.length - 1)],
    [["r", "R"], () => figures.get(slides[index])?.toggleRule()],
    [["o", "O"], () => setOverview(!isOverview())],
    [["p", "P"], () => openDialog("#print")],
    [["?"], () => openDialog("#keys")],
    [["b", "B", "."], () => document.body.classList.add("blank")],
    [
      ["f", "F"],
      () => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()),
    ],
    [["s", "S"], openSpeakerView],
  ];
  /** @param {string} key */
  const actionOf = (key) => KEYS.find(([keys]) => keys.includes(key))?.[1];

  /**
   * Whether a key belongs to the control in use. A clicker's Page Up and Page Down never do, nor does Space after a click.
   * @param {KeyboardEvent} event
   */
  const isForControl = ({ key, target }) => {
    const control = /** @type {Element} */ (target);
    if (control.matches?.("[type=range]")) return /^(Arrow|Home|End)/.test(key);
    return key === " " && isTabbing && control.matches?.("button, [role=button]");
  };

  /** @param {KeyboardEvent} event */
  const onKey = (event) => {
    isTabbing ||= event.key === "Tab";
    if (isForControl(event)) return;
    const closesOverview =
      isOverview() && ["Enter", "Escape"].includes(event.key) && !nav.matches(":has(:focus-visible)");
    const action = actionOf(closesOverview ? "o" : event.key);
    if (!action || event.ctrlKey || event.metaKey || event.altKey || find("dialog[open]").length > 0) return;
    // A figure has keys of its own, and Space would also press the button that was clicked last.
    event.preventDefault();
    event.stopPropagation();
    /** @type {HTMLElement} */ (event.target).blur?.();
    // A reload closes the speaker view, and only a key press may open a window.
    if (startTime && !speaker && action !== openSpeakerView) openSpeakerView();
    if (document.body.matches(".blank")) document.body.classList.remove("blank");
    else action();
  };

  const linkedIndex = () => Math.max(0, Math.min(parseInt(location.hash.slice(1)) || index + 1, slides.length) - 1);
  const firstSlide = slides[linkedIndex()];
  const scale = () => {
    const navHeight = parseFloat(getComputedStyle(nav).getPropertyValue("--nav-height")) || 0;
    const { clientWidth, clientHeight } = document.documentElement;
    document.body.style.setProperty("--scale", String(Math.min(clientWidth / 1280, (clientHeight - navHeight) / 720)));
  };

  let sleep = 0;
  addEventListener("pointermove", () => {
    nav.classList.add("awake");
    clearTimeout(sleep);
    sleep = window.setTimeout(() => nav.classList.remove("awake"), 2000);
  });
  addEventListener("pointerdown", () => {
    nav.classList.add("awake");
    isTabbing = false;
  });
  addEventListener("keydown", onKey, { capture: true });
  addEventListener("hashchange", () => show(linkedIndex()));
  addEventListener("resize", scale);
  addEventListener("pagehide", () => {
    if (speaker && !speaker.closed) Object.assign(speaker, { onpagehide: null }).close();
    speaker = null;
  });
  addEventListener("beforeprint", () => hideAnswers(document.body.dataset.print === "questions"));
  addEventListener("afterprint", () => {
    delete document.body.dataset.print;
    show(index, step);
  });
  for (const [number, slide] of slides.entries()) {
    slide.addEventListener("click", () => {
      if (!isOverview()) return;
      setOverview(false);
      show(number);
    });
  }
  for (const button of find("#print [value]")) button.onclick = () => printDeck(button.getAttribute("value") ?? "");
  for (const button of find("button", nav)) button.onclick = () => actionOf(button.getAttribute("value") ?? "")?.();

  // All pages are fitted now, while they are visible, so that they also fit on paper.
  find(".page").forEach(fit);
  document.body.classList.add("presenting");
  scale();
  show(linkedIndex(), earlier.step);
  const figuresLoaded = loadFigures();
}
