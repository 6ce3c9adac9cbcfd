//! Limits the number of running compilers to the number of processors. More of them would only
//! need more memory, and wait for each other.

use std::sync::{Condvar, LazyLock, Mutex, PoisonError};

pub(super) static COMPILERS: LazyLock<Slots> =
    LazyLock::new(|| Slots::new(std::thread::available_parallelism().map_or(1, usize::from)));

/// A counting semaphore.
pub(super) struct Slots {
    free: Mutex<usize>,
    released: Condvar,
}

/// A guard that releases its slot when it is dropped, even during a panic.
struct SlotGuard<'a>(&'a Slots);

impl Slots {
    fn new(count: usize) -> Self {
        Self {
            free: Mutex::new(count),
            released: Condvar::new(),
        }
    }

    /// Waits for a free slot, and holds it during `work`.
    pub(super) fn run<T>(&self, work: impl FnOnce() -> T) -> T {
        let free = self.free.lock().unwrap_or_else(PoisonError::into_inner);
        *self
            .released
            .wait_while(free, |free| *free == 0)
            .unwrap_or_else(PoisonError::into_inner) -= 1;
        let _taken = SlotGuard(self);
        work()
    }
}

impl Drop for SlotGuard<'_> {
    fn drop(&mut self) {
        *self.0.free.lock().unwrap_or_else(PoisonError::into_inner) += 1;
        self.0.released.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;
    use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

    use super::Slots;

    #[test]
    fn of_eight_threads_two_work_at_once() {
        let slots = Slots::new(2);
        let pair = Barrier::new(2);
        let working = AtomicUsize::new(0);
        let most = AtomicUsize::new(0);
        let work = || {
            most.fetch_max(working.fetch_add(1, SeqCst) + 1, SeqCst);
            pair.wait();
            (0..100).for_each(|_| std::thread::yield_now());
            working.fetch_sub(1, SeqCst);
        };
        std::thread::scope(|scope| (0..8).for_each(|_| drop(scope.spawn(|| slots.run(work)))));
        assert_eq!(most.into_inner(), 2, "the most threads that worked at once");
    }
}
