// Records the README's first picture from the book. In the root of the checkout, with Chromium on the PATH:
//
//     cargo xtask book
//     npm install --no-save --prefix target/recorder playwright-core gifenc pngjs
//     node docs/images/record.mjs

import { execSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const library = createRequire(resolve("target/recorder/index.js"));
const { chromium } = library("playwright-core");
const { GIFEncoder, applyPalette, quantize } = library("gifenc");
const { PNG } = library("pngjs");

const HEIGHT = 800;
/** Which button is clicked, and for how many milliseconds the result is shown. @type {[string, number][]} */
const CLICKS = [
  ["start", 2200],
  ["next", 1300],
  ["next", 1300],
  ["next", 2600],
  ["next", 4200],
  ["switch", 4200],
];

const browser = await chromium.launch({
  executablePath: execSync("command -v chromium").toString().trim(),
  args: ["--disable-gpu", "--disable-background-networking", "--disable-component-update"],
});
const page = await browser.newPage({
  viewport: { width: 1280, height: 1000 },
  colorScheme: "light",
  reducedMotion: "reduce",
});
await page.goto(`${pathToFileURL("target/book/book/raft-core-stories.html")}#run=two-leaders`);
// Without the text that a picture has no room for, and with the cluster in one place throughout.
await page.addStyleTag({
  content: `.live :is(details, .permalink, .invitation, .moves, .question, .answer, .move) { display: none }
    .live { display: grid; grid-template-rows: 54px 72px 60px 66px 0 auto; min-height: ${HEIGHT}px; align-content: start }
    .live :focus-visible { outline: none }`,
});
const figure = page.locator("[data-run=two-leaders] .live");

const gif = GIFEncoder();
for (const [key, delay] of CLICKS) {
  await figure.locator(`[data-key=${key}]`).dispatchEvent("click");
  await page.locator(".live[aria-busy=false]").waitFor();
  const { x, y, width } = await figure.boundingBox();
  const picture = PNG.sync.read(await page.screenshot({ clip: { x: x - 12, y, width: width + 24, height: HEIGHT } }));
  const palette = quantize(picture.data, 128);
  const pixels = applyPalette(picture.data, palette);
  // The quantizer tints the background, and differently in each frame.
  palette[pixels[(picture.width * HEIGHT) / 2]] = [255, 255, 255];
  gif.writeFrame(pixels, picture.width, picture.height, { palette, delay });
}
gif.finish();
writeFileSync("docs/images/two-leaders.gif", gif.bytes());
await browser.close();
