// Returns what makes the labels in the pictures of a figure hard to read.
// oxlint-disable-next-line no-unused-expressions
(/** @type {Element} */ figure) => {
  const MIN_PIXELS = 10;
  /** Boxes may share this many pixels, because letters do not fill theirs. */
  const SLACK = 1;
  const OPAQUE = ".plate, .box, .bar, .drop, .body, .crown, .tip, :is(.vote, .stop, .alarm) circle";
  const faults = new Set();

  /** @typedef {{left: number, right: number, top: number, bottom: number}} Box */
  /** @type {(one: Box, other: Box) => boolean} */
  const overlap = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > SLACK &&
    Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > SLACK;

  /** @type {(shape: SVGGeometryElement, box: Box) => boolean} */
  function fillsPartOf(shape, box) {
    if (!overlap(shape.getBoundingClientRect(), box)) return false;
    const toShape = shape.getScreenCTM()?.inverse();
    for (let x = box.left + SLACK; x < box.right - SLACK; x += 2) {
      for (const y of [box.top + SLACK, (box.top + box.bottom) / 2, box.bottom - SLACK])
        if (shape.isPointInFill(new DOMPoint(x, y).matrixTransform(toShape))) return true;
    }
    return false;
  }

  /** @param {SVGTextElement} element */
  function labelOf(element) {
    const pixels = parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM()?.a ?? 0);
    const { left, right, top, bottom } = element.getBoundingClientRect();
    // The line's own box has room for accents, which labels do not have.
    const middle = (top + bottom) / 2;
    const box = { left, right, top: middle - 0.45 * pixels, bottom: middle + 0.45 * pixels };
    return { element, text: element.textContent, pixels, box };
  }

  const pictures = [...figure.querySelectorAll(".picture > svg")].filter((it) => it.checkVisibility());
  if (!pictures.some((it) => it.querySelector("text"))) faults.add("there is no label");
  for (const picture of pictures) {
    const frame = picture.getBoundingClientRect();
    for (let box = picture.parentElement; box; box = box.parentElement) {
      const clips = getComputedStyle(box).overflowX !== "visible";
      if (clips && box.getBoundingClientRect().left > frame.left) faults.add("the picture is cut off");
    }
    const labels = [...picture.querySelectorAll("text")].filter((it) => it.textContent).map(labelOf);
    const shapes = /** @type {SVGGeometryElement[]} */ ([...picture.querySelectorAll(OPAQUE)]);
    for (const [index, { element, text, pixels, box }] of labels.entries()) {
      if (pixels < MIN_PIXELS - 0.01) faults.add(`"${text}" has ${pixels.toFixed(1)} pixels`);
      // The controls and the captions are around the picture.
      const excess = Math.max(
        frame.left - box.left,
        box.right - frame.right,
        frame.top - box.top,
        box.bottom - frame.bottom,
      );
      if (excess > 2 * SLACK) faults.add(`"${text}" leaves the picture`);
      for (const other of labels.slice(index + 1)) {
        if (overlap(box, other.box)) faults.add(`"${other.text}" covers "${text}"`);
      }
      for (const shape of shapes) {
        const isAbove = element.compareDocumentPosition(shape) & Node.DOCUMENT_POSITION_FOLLOWING;
        const isOtherNode = shape.matches(".body") && !shape.closest(".node")?.contains(element);
        if ((isAbove || isOtherNode) && fillsPartOf(shape, box))
          faults.add(`"${text}" collides with a shape of "${shape.parentElement?.getAttribute("class")}"`);
      }
    }
  }
  if (document.documentElement.scrollWidth > document.documentElement.clientWidth)
    faults.add("the page is wider than the screen");
  return [...faults];
};
