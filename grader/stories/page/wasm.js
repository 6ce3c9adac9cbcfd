// Sends requests to a simulation in WebAssembly, which runs in a worker.

/** @import { Job, Outcome } from "./worker.js" */
import { workerMain } from "./worker.js";

/** A move takes milliseconds. The rest is for a slow phone that compiles the module first. */
const TIME_LIMIT_MS = 10_000;

/** @param {string} packed The module, compressed with gzip and then written in base64. */
function unpack(packed) {
  const bytes = Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}

/**
 * Returns the function that asks the module. `mutant` is the number of a mistake in it, or 0 for the reference.
 * If the code panics or crashes, that function rejects with a `WebAssembly.RuntimeError`.
 * @param {string} packed
 * @param {boolean} keepsInstance Whether one instance answers request after request, as a playground needs.
 * @returns {(request: object, mutant: number) => Promise<any>}
 */
export function wasmEngine(packed, keepsInstance = false) {
  // A page that was opened from a file may start a worker only from a blob.
  const source = URL.createObjectURL(new Blob([`(${workerMain})()`], { type: "text/javascript" }));
  /** @type {Worker | undefined} */
  let worker;
  /** @type {Promise<unknown>} */
  let queue = Promise.resolve();

  /** @type {(job: Job) => Promise<Outcome>} */
  async function runJob(job) {
    const bytes = worker ? undefined : await unpack(packed);
    const running = (worker ??= new Worker(source));
    return new Promise((resolve, reject) => {
      const giveUp = (/** @type {string} */ reason) => {
        clearTimeout(timer);
        running.terminate();
        worker = undefined;
        reject(new Error(reason));
      };
      const timer = setTimeout(
        giveUp,
        TIME_LIMIT_MS,
        `The code has not returned for ${TIME_LIMIT_MS / 1000} seconds; it may be in an endless loop.`,
      );
      running.onerror = () => giveUp("This browser or this site does not let the page start a worker.");
      running.onmessage = ({ data }) => {
        clearTimeout(timer);
        resolve(data);
      };
      running.postMessage({ ...job, bytes });
    });
  }

  return async (request, mutant) => {
    const outcome = queue.then(() => runJob({ request: JSON.stringify(request), mutant, keepsInstance }));
    queue = outcome.catch(() => {});
    const { output, errors, trap } = await outcome;
    if (trap) {
      const panic = errors.match(/panicked (at [^]*?)(?:\nnote: |$)/)?.[1];
      throw new WebAssembly.RuntimeError(panic ? `The code panics ${panic.trim()}` : `The code has crashed: ${trap}`);
    }
    const answer = JSON.parse(output.trimEnd().split("\n").at(-1) ?? "");
    if (answer.error) throw new Error(answer.error);
    return answer;
  };
}
