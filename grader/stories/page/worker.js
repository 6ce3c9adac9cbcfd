// Runs a simulation in WebAssembly, on a thread that the page can end.

/** @typedef {{bytes?: ArrayBuffer, request: string, mutant: number, keepsInstance: boolean}} Job Only the first job has the module's `bytes`. */
/** @typedef {{output: string, errors: string, trap?: string}} Outcome */

/**
 * The worker gets this function as text, so it must use nothing outside itself. It provides the part of WASI that a simulation
 * needs: one environment variable, the standard streams, a clock and random bytes. A job runs in a fresh instance, unless
 * the last one was kept and has the same mutant.
 */
export function workerMain() {
  const SUCCESS = 0;
  const BAD_DESCRIPTOR = 8;
  const NOT_SUPPORTED = 52;
  /** @type {Promise<WebAssembly.Module>} */
  let compiled;
  /** The exports of the latest instance. @type {any} */
  let exports;
  /** The system calls of the current job. @type {ReturnType<typeof systemCalls>} */
  let calls;
  /** The mutant in the latest instance, if that instance is kept. @type {number | undefined} */
  let keptMutant;

  /** @type {(job: Job, memory: () => ArrayBuffer, written: string[]) => Record<string, (...numbers: any[]) => number | void>} */
  function systemCalls({ request, mutant }, memory, written) {
    const variable = new TextEncoder().encode(`SPLITBRAIN_MUTANT=${mutant}\0`);
    const decoders = [new TextDecoder(), new TextDecoder(), new TextDecoder()];
    let unread = new TextEncoder().encode(request);
    let random = 1;
    const words = () => new DataView(memory());
    /** @type {(address: number, value: number) => void} */
    const store = (address, value) => words().setUint32(address, value, true);
    /** @type {(list: number, count: number) => Uint8Array[]} */
    const buffers = (list, count) =>
      Array.from({ length: count }, (_, index) => {
        const [address, length] = [0, 4].map((offset) => words().getUint32(list + 8 * index + offset, true));
        return new Uint8Array(memory(), address, length);
      });
    return {
      environ_sizes_get(count, size) {
        store(count, 1);
        store(size, variable.length);
      },
      environ_get(list, text) {
        store(list, text);
        new Uint8Array(memory()).set(variable, text);
      },
      fd_read(_descriptor, list, count, read) {
        const [buffer] = buffers(list, count);
        const part = unread.subarray(0, buffer.length);
        buffer.set(part);
        unread = unread.subarray(part.length);
        store(read, part.length);
      },
      fd_write(descriptor, list, count, total) {
        const parts = buffers(list, count);
        for (const part of parts) written[descriptor] += decoders[descriptor].decode(part, { stream: true });
        store(
          total,
          parts.reduce((sum, part) => sum + part.length, 0),
        );
      },
      // There are no open folders.
      fd_prestat_get: () => BAD_DESCRIPTOR,
      clock_time_get: (_clock, _precision, time) => words().setBigUint64(time, BigInt(Date.now()) * 1_000_000n, true),
      // Every instance gets the same bytes, so that the same moves give the same run.
      random_get(address, length) {
        const bytes = new Uint8Array(memory(), address, length);
        for (const index of bytes.keys())
          bytes[index] = (random = (Math.imul(random, 1664525) + 1013904223) >>> 0) >>> 24;
      },
      proc_exit(code) {
        throw new Error(`exit code ${code}`);
      },
    };
  }

  /** @type {(target: object, name: string) => (...numbers: number[]) => number} */
  const get =
    (_, name) =>
    (...numbers) =>
      calls[name] ? (calls[name](...numbers) ?? SUCCESS) : NOT_SUPPORTED;
  const imports = { wasi_snapshot_preview1: new Proxy({}, { get }) };

  addEventListener("message", async (/** @type {MessageEvent<Job>} */ { data: job }) => {
    const written = ["", "", ""];
    let trap;
    try {
      if (job.bytes) compiled = WebAssembly.compile(job.bytes);
      calls = systemCalls(job, () => exports.memory.buffer, written);
      const canReuse = keptMutant === job.mutant;
      // An instance that traps is not used again.
      keptMutant = undefined;
      if (canReuse) {
        exports.answer_request();
      } else {
        ({ exports } = await WebAssembly.instantiate(await compiled, imports));
        exports._start();
      }
      if (job.keepsInstance) keptMutant = job.mutant;
    } catch (error) {
      trap = String(error);
    }
    postMessage({ output: written[1], errors: written[2], trap });
  });
}
