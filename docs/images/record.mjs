// Records, from the book: the README's first picture, the front page's preview image, and the frames of its gallery.
// In the root of the checkout, with Chromium on the PATH:
//
//     cargo xtask book
//     npm install --no-save --prefix target/recorder playwright-core gifenc pngjs
//     node docs/images/record.mjs
//
// Then build the book again, so that it has the last two.

import { execSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const library = createRequire(resolve("target/recorder/index.js"));
const { chromium } = library("playwright-core");
const { GIFEncoder, applyPalette, quantize } = library("gifenc");
const { PNG } = library("pngjs");

const FRAME_MS = 100;
/** The page's own part, without the links above it. */
const AREA = { x: 0, y: 48, width: 1200, height: 630 };
/** In the palette, it stands for a pixel of the frame before. */
const UNCHANGED = 255;

/** For each exercise, the millisecond that the gallery shows, and the actions before it. @type {Record<string, [number, ...[number, object][]]>} */
const MOMENTS = {
  "byzantine-fault-tolerance": [1620],
  "cap-analyzer": [3100, [1000, { cut: [0, 2] }], [1000, { cut: [1, 2] }]],
  "consistent-hash": [4050],
  "crdt-registry": [4050],
  "distributed-fundamentals": [4900],
  "distributed-lock": [28_600],
  "distributed-transactions": [1560, [1400, { kill: 0 }]],
  "gossip-mesh": [5200, [1000, { kill: 2 }]],
  "message-broker": [65_400],
  "paxos-engine": [1700],
  "raft-consensus-deep": [3000],
  "raft-node": [14_100],
  "replication-manager": [9000, [5000, { kill: 0 }]],
  "replication-strategies": [4000, [1000, { kill: 2 }]],
  "sharded-store": [370],
  "time-and-clocks": [4000],
  "vector-clock": [2080],
};

const browser = await chromium.launch({
  executablePath: execSync("command -v chromium").toString().trim(),
  args: ["--disable-gpu", "--disable-background-networking", "--disable-component-update"],
});
const page = await browser.newPage({ viewport: { width: AREA.width, height: 800 }, colorScheme: "light" });
// Time passes only from one picture to the next, however long a screenshot takes. Bad weather gets a fixed seed.
await page.addInitScript(() => {
  let time = 0;
  /** @type {FrameRequestCallback[]} */
  const waiting = [];
  Object.assign(performance, { now: () => time });
  Object.assign(crypto, { getRandomValues: () => [1] });
  Object.assign(globalThis, {
    requestAnimationFrame: (/** @type {FrameRequestCallback} */ callback) => waiting.push(callback),
    async pass(/** @type {number} */ ms) {
      for (let part = 0; part < 4; part++) {
        time += ms / 4;
        waiting.splice(0).forEach((callback) => callback(time));
        await new Promise((done) => setTimeout(done, 15));
      }
    },
  });
});
await page.goto(pathToFileURL("target/book/book/index.html").href);
await page.locator(".playground .ring").waitFor();

const gif = GIFEncoder();
/** @type {Uint32Array | undefined} */
let previous;

/** @param {number} delay */
async function recordFrame(delay) {
  const { data } = PNG.sync.read(await page.screenshot({ clip: AREA, animations: "disabled" }));
  const colours = new Uint32Array(new Uint8Array(data).buffer);
  const palette = quantize(data, UNCHANGED);
  const pixels = applyPalette(data, palette);
  // The quantizer tints the background, and differently in each frame.
  palette[pixels[0]] = [255, 255, 255];
  while (palette.length <= UNCHANGED) palette.push([0, 0, 0]);
  previous?.forEach((colour, index) => colour === colours[index] && (pixels[index] = UNCHANGED));
  const transparency = { transparent: Boolean(previous), transparentIndex: UNCHANGED, dispose: 1 };
  gif.writeFrame(pixels, AREA.width, AREA.height, { palette, delay, ...transparency });
  previous = colours;
}

/** @type {(seconds: number, selector?: string) => Promise<void>} Ends early when the selector finds something. */
async function watch(seconds, selector = ":not(*)") {
  for (let ms = 0; ms < seconds * 1000 && (await page.locator(selector).count()) === 0; ms += FRAME_MS) {
    await page.evaluate(`pass(${FRAME_MS})`);
    await recordFrame(FRAME_MS);
  }
}

/** @param {string} selector A screenshot has no pointer, so a ring shows the click. */
async function click(selector) {
  const target = page.locator(selector).first();
  const { x, y, width, height } = await target.boundingBox();
  const place = `left: ${x + Math.min(width, 60) / 2 - 26}px; top: ${y + height / 2 - 26}px; width: 44px; height: 44px`;
  const ring = await page.addStyleTag({
    content: `body::after { content: ""; position: fixed; ${place}; border: 4px solid #f0303c; border-radius: 50% }`,
  });
  await recordFrame(600);
  await target.dispatchEvent("click");
  await ring.evaluate((/** @type {Element} */ style) => style.remove());
}

await watch(6.2);
await page.screenshot({ clip: AREA, path: "docs/book/preview.png" });
await click(".playground .node.leader .body");
await watch(8, ".playground .node.leader:not(.down)");
await watch(1.5);
await click('[data-key="rule old-entry"]');
await watch(1.5);
await click("[data-key=weather]");
await watch(20, ".playground .offer");
await recordFrame(5000);
gif.finish();
writeFileSync("docs/images/front-page.gif", gif.bytes());

const lines = [];
for (const [name, [at, ...actions]] of Object.entries(MOMENTS)) {
  await page.addScriptTag({ url: `live/${name}.js` });
  const request = JSON.stringify({ ask: "frame", run: { seed: 1, actions }, at });
  const frame = await page.evaluate(`askerOf(liveClusters["${name}"], false)(${request})`);
  lines.push(`"${name}": ${JSON.stringify(frame)}`);
}
writeFileSync("docs/book/gallery-frames.json", `{\n${lines.join(",\n")}\n}\n`);
await browser.close();
