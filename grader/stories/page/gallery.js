// Pictures of the other playgrounds, drawn from recorded frames, so that none of their code has to be loaded.

/** @import { Frame } from "./playground-types.js" */
import { Drawing } from "./picture.js";
import { motionOfFrame, stillOfFrame } from "./playback.js";

/** @param {Frame} frame */
export function pictureOfFrame(frame) {
  const drawing = new Drawing({ isWide: true });
  const still = stillOfFrame(frame);
  drawing.prepareFor(still.nodes);
  drawing.show(still);
  drawing.move(motionOfFrame(frame, frame.now));
  return drawing.element;
}

/**
 * Fills each element that names an exercise in `data-picture`, shortly before it comes into sight.
 * @param {Record<string, Frame>} frames
 */
export function drawGallery(frames) {
  const observer = new IntersectionObserver(
    (entries) => {
      for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
        observer.unobserve(target);
        const frame = frames[target.getAttribute("data-picture") ?? ""];
        if (frame) target.append(pictureOfFrame(frame));
      }
    },
    { rootMargin: "600px" },
  );
  document.querySelectorAll("[data-picture]").forEach((element) => observer.observe(element));
}
