//! A small thread pool with a task queue, which the grader uses for all its parallel work.

use std::collections::VecDeque;
use std::io;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

/// The tasks that are waiting for a thread.
#[derive(Debug)]
pub struct Queue<T> {
    state: Mutex<State<T>>,
    /// Notified when a task is added or a running task ends.
    changed: Condvar,
}

#[derive(Debug)]
struct State<T> {
    /// Each waiting task with its sequence number, which determines the order of the results.
    waiting: VecDeque<(usize, T)>,
    added: usize,
    running: usize,
}

/// Runs `work` for each of the `tasks` on up to `threads` threads, and returns the results in the
/// order in which the tasks were added.
///
/// Each thread calls `worker` once, and uses the resulting state for all its tasks. A task may add
/// more tasks to the queue.
///
/// Panics if no thread can be started. If a task panics, this function panics after all other tasks
/// have finished.
pub fn run<T: Send, W, R: Send>(
    threads: usize,
    tasks: impl IntoIterator<Item = T>,
    worker: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, T, &Queue<T>) -> R + Sync,
) -> Vec<R> {
    run_pool(threads, None, tasks, worker, work).expect("the system starts threads")
}

/// Like [`run`], for tasks that need neither per-thread state nor the queue.
pub fn map<T: Send, R: Send>(
    threads: usize,
    tasks: impl IntoIterator<Item = T>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    run(threads, tasks, || (), |(), task, _| work(task))
}

/// Like [`run`], but each thread has a stack of `stack_bytes` bytes.
///
/// Fails if no thread can be started. In that case no task has run.
///
/// If a task panics, this function panics after all other tasks have finished.
pub fn run_on_stacks_of<T: Send, W, R: Send>(
    stack_bytes: usize,
    threads: usize,
    tasks: impl IntoIterator<Item = T>,
    worker: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, T, &Queue<T>) -> R + Sync,
) -> io::Result<Vec<R>> {
    run_pool(threads, Some(stack_bytes), tasks, worker, work)
}

fn run_pool<T: Send, W, R: Send>(
    threads: usize,
    stack_bytes: Option<usize>,
    tasks: impl IntoIterator<Item = T>,
    worker: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, T, &Queue<T>) -> R + Sync,
) -> io::Result<Vec<R>> {
    let waiting: VecDeque<(usize, T)> = tasks.into_iter().enumerate().collect();
    let queue = Queue {
        state: Mutex::new(State {
            added: waiting.len(),
            waiting,
            running: 0,
        }),
        changed: Condvar::new(),
    };
    // The results, indexed by sequence number. A task that `stop` dropped leaves a `None`.
    let done = Mutex::new(Vec::new());
    let work_until_done = || {
        let mut worker = worker();
        while let Some((number, task)) = queue.take() {
            let _running = Running(&queue);
            let result = work(&mut worker, task, &queue);
            let mut done = lock(&done);
            if done.len() <= number {
                done.resize_with(number + 1, || None);
            }
            done[number] = Some(result);
        }
    };
    spawn_and_join(threads, stack_bytes, &work_until_done)?;
    let done = done.into_inner().unwrap_or_else(PoisonError::into_inner);
    Ok(done.into_iter().flatten().collect())
}

/// Runs `work` once on each of up to `threads` threads, and waits for them. This is not generic, so
/// that the threading code is compiled once instead of for each caller.
fn spawn_and_join(
    threads: usize,
    stack_bytes: Option<usize>,
    work: &(dyn Fn() + Sync),
) -> io::Result<()> {
    thread::scope(|scope| {
        for started in 0..threads.max(1) {
            let mut builder = thread::Builder::new();
            if let Some(bytes) = stack_bytes {
                builder = builder.stack_size(bytes);
            }
            match builder.spawn_scoped(scope, work) {
                Err(error) if started == 0 => return Err(error),
                // The threads that did start will do all the work.
                Err(_) => break,
                Ok(_) => {}
            }
        }
        Ok(())
    })
}

impl<T> Queue<T> {
    /// Adds tasks to the front of the queue.
    pub fn add_first(&self, tasks: impl IntoIterator<Item = T>) {
        let mut state = lock(&self.state);
        let tasks: Vec<T> = tasks.into_iter().collect();
        let first = state.added;
        state.added += tasks.len();
        for (place, task) in tasks.into_iter().enumerate().rev() {
            state.waiting.push_front((first + place, task));
        }
        drop(state);
        self.changed.notify_all();
    }

    /// Drops the tasks that have not started.
    pub fn stop(&self) {
        lock(&self.state).waiting.clear();
    }

    /// Waits for the next task. Returns `None` once the queue is empty and no running task could
    /// add to it.
    fn take(&self) -> Option<(usize, T)> {
        let mut state = lock(&self.state);
        loop {
            if let Some(task) = state.waiting.pop_front() {
                state.running += 1;
                return Some(task);
            }
            if state.running == 0 {
                return None;
            }
            let woken = self.changed.wait(state);
            state = woken.unwrap_or_else(PoisonError::into_inner);
        }
    }
}

/// A guard that marks a task as finished when dropped, even if the task panics. Without it, the
/// other threads would wait forever, and the panic would never be reported.
struct Running<'q, T>(&'q Queue<T>);

impl<T> Drop for Running<'_, T> {
    fn drop(&mut self) {
        lock(&self.0.state).running -= 1;
        self.0.changed.notify_all();
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // Poisoning can be ignored, because no code leaves the data inconsistent while it holds a lock.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::{map, run, run_on_stacks_of};

    #[test]
    fn results_come_in_the_order_of_the_tasks_and_added_ones_last() {
        let results = run(
            4,
            0..100,
            || (),
            |(), task, queue| {
                if task == 50 {
                    queue.add_first([1000, 1001]);
                }
                task * 2
            },
        );
        let expected = (0..100).chain([1000, 1001]).map(|task| task * 2);
        assert_eq!(results, expected.collect::<Vec<_>>());
    }

    #[test]
    fn each_thread_has_one_worker() {
        let workers = AtomicUsize::new(0);
        let worker = || workers.fetch_add(1, Ordering::SeqCst);
        run(3, 0..50, worker, |_, _, _| ());
        assert_eq!(workers.into_inner(), 3);
    }

    #[test]
    fn nothing_starts_after_a_stop() {
        let results = run(
            1,
            0..10,
            || (),
            |(), task, queue| {
                if task == 3 {
                    queue.stop();
                }
                task
            },
        );
        assert_eq!(results, [0, 1, 2, 3]);
    }

    #[test]
    fn a_task_that_panics_keeps_no_other_from_its_end() {
        let done = AtomicUsize::new(0);
        let work = |task| {
            assert_ne!(task, 4, "task 4 panics");
            done.fetch_add(1, Ordering::SeqCst);
        };
        let ran = std::panic::catch_unwind(|| map(2, 0..10, work));
        assert!(ran.is_err());
        assert_eq!(done.into_inner(), 9);
    }

    #[test]
    fn the_stack_is_as_large_as_was_asked_for() {
        fn depth(left: usize) -> usize {
            let frame = std::hint::black_box([left as u8; 1024]);
            match left {
                0 => usize::from(frame[0]),
                _ => depth(left - 1) + 1,
            }
        }
        let megabytes = 64 << 20;
        let depths = run_on_stacks_of(megabytes, 1, [20_000], || (), |(), left, _| depth(left));
        assert_eq!(depths.unwrap(), [20_000]);
    }
}
