//! Runs a command in a pseudo-terminal, and reads the screen as a terminal would draw it.

use std::io::{Read, Write};
use std::process::{Child, Command, ExitStatus};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use pty_process::Size;
use pty_process::blocking::Pty;
use rustix::termios::{LocalModes, tcgetattr};

/// How long the command may stay silent. It is generous, because the tests wait for effects.
const DEADLINE: Duration = Duration::from_secs(180);
const ROWS: u16 = 30;
const COLUMNS: u16 = 100;

pub struct Terminal {
    child: Child,
    pty: Arc<Pty>,
    output: Receiver<Vec<u8>>,
    emulator: vt100::Parser,
}

impl Terminal {
    /// Starts the command with `TERM` set to `kind`.
    pub fn open(command: &Command, kind: &str) -> Self {
        let (pty, device) = pty_process::blocking::open().unwrap();
        pty.resize(Size::new(ROWS, COLUMNS)).unwrap();
        let mut attached = pty_process::blocking::Command::new(command.get_program())
            .args(command.get_args())
            .current_dir(command.get_current_dir().unwrap())
            .env("TERM", kind);
        for (name, value) in command.get_envs() {
            attached = match value {
                Some(value) => attached.env(name, value),
                None => attached.env_remove(name),
            };
        }
        let child = attached.spawn(device).unwrap();

        let pty = Arc::new(pty);
        let reader = Arc::clone(&pty);
        let (sender, output) = mpsc::channel();
        std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(count @ 1..) = (&*reader).read(&mut buffer) {
                let _ = sender.send(buffer[..count].to_vec());
            }
        });
        Self {
            child,
            pty,
            output,
            emulator: vt100::Parser::new(ROWS.try_into().unwrap(), COLUMNS.try_into().unwrap(), 0),
        }
    }

    pub fn press(&self, keys: &str) {
        (&*self.pty).write_all(keys.as_bytes()).unwrap();
    }

    /// Waits for a complete screen of `watch` on which all `parts` are visible, and returns it.
    #[track_caller]
    pub fn expect(&mut self, parts: &[&str]) -> String {
        self.expect_with_ending(parts, "q quit")
    }

    /// Waits for a screen that shows all `parts` and has this `ending`, which may be empty.
    #[track_caller]
    pub fn expect_with_ending(&mut self, parts: &[&str], ending: &str) -> String {
        loop {
            let screen = self.emulator.screen().contents();
            let is_complete = screen.trim_end().ends_with(ending);
            if is_complete && parts.iter().all(|part| screen.contains(part)) {
                println!("{screen}\n{}", "=".repeat(COLUMNS.into()));
                return screen;
            }
            let Ok(bytes) = self.output.recv_timeout(DEADLINE) else {
                panic!("expected {parts:?} on this screen:\n{screen}");
            };
            self.emulator.process(&bytes);
        }
    }

    /// Whether the terminal echoes keys and waits for Enter, as a shell expects to find it.
    pub fn is_in_line_mode(&self) -> bool {
        let modes = tcgetattr(&*self.pty).unwrap().local_modes;
        modes.contains(LocalModes::ICANON | LocalModes::ECHO)
    }

    pub fn wait_for_exit(&mut self) -> ExitStatus {
        loop {
            match self.output.recv_timeout(DEADLINE) {
                Ok(_) => {}
                Err(RecvTimeoutError::Disconnected) => return self.child.wait().unwrap(),
                Err(RecvTimeoutError::Timeout) => panic!("the command should have ended"),
            }
        }
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
