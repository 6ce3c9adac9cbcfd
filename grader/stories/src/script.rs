//! The script on the standard input of `play` or `hunt`.
//!
//! A thread reads ahead, so that a file that must be refused is refused before its first move. The
//! game cannot wait for the end of the input instead, since a program may send each line only after
//! the answer to the last one.

use std::collections::VecDeque;
use std::io::BufRead;
use std::sync::mpsc::{self, Receiver};
use std::time::Duration;

use crate::{lines, words};

/// The game begins when the input has ended, or has paused for this time.
const PAUSE: Duration = Duration::from_millis(200);

pub(crate) struct Script {
    incoming: Receiver<Result<String, String>>,
    unplayed: VecDeque<String>,
}

impl Script {
    pub(crate) fn open(input: Box<dyn BufRead + Send>) -> Result<Self, String> {
        let (sender, incoming) = mpsc::channel();
        std::thread::spawn(move || {
            let read = lines::read("the script", input, |_, line| {
                let sent = sender.send(Ok(words::with_plain_spaces(line)));
                sent.map_err(|error| error.to_string())
            });
            if let Err(error) = read {
                // The game may be over already.
                let _ = sender.send(Err(error));
            }
        });
        let mut unplayed = VecDeque::new();
        while let Ok(line) = incoming.recv_timeout(PAUSE) {
            unplayed.push_back(line?);
        }
        Ok(Self { incoming, unplayed })
    }

    /// Waits for the next line, or returns `None` at the end of the script.
    pub(crate) fn next_line(&mut self) -> Result<Option<String>, String> {
        for line in self.incoming.try_iter() {
            self.unplayed.push_back(line?);
        }
        match self.unplayed.pop_front() {
            Some(line) => Ok(Some(line)),
            None => self.incoming.recv().ok().transpose(),
        }
    }
}
