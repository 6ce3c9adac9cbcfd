//! Drives a headless Chromium through its DevTools protocol, over a pair of pipes.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use serde_json::{Value, json};
use tempfile::TempDir;

/// Runs Chromium without a window, and keeps it from contacting any server on its own.
const FLAGS: [&str; 9] = [
    "--headless",
    "--remote-debugging-pipe",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--hide-scrollbars",
];

/// Where `.ci/install` puts axe-core, relative to this package.
const AXE: &str = "../../target/tools/node_modules/axe-core/axe.min.js";

/// Returns the name of the browser on the `PATH`. The headless shell is preferred: it is Chromium
/// without the user interface, and needs about half the processor time.
pub fn program() -> &'static str {
    const HEADLESS_SHELL: &str = "chromium-headless-shell";
    let path = std::env::var_os("PATH").unwrap_or_default();
    if std::env::split_paths(&path).any(|folder| folder.join(HEADLESS_SHELL).is_file()) {
        HEADLESS_SHELL
    } else {
        "chromium"
    }
}

/// A browser with one page.
pub struct Browser {
    child: Child,
    commands: ChildStdin,
    answers: BufReader<ChildStdout>,
    session: Option<String>,
    calls: u64,
    events: Vec<Value>,
    _profile: TempDir,
}

impl Browser {
    /// Starts the [`program`] with an empty profile. This needs a Unix shell.
    pub fn start() -> Self {
        let profile = tempfile::tempdir().unwrap();
        let root = Command::new("id").arg("-u").output().unwrap().stdout == b"0\n";
        // It reads commands from descriptor 3 and answers on 4.
        let mut child = Command::new("sh")
            .args([
                "-c",
                "exec \"$@\" 3<&0 4>&1 </dev/null >&2",
                "sh",
                program(),
            ])
            .args(FLAGS)
            // Chromium refuses to use its sandbox as root.
            .args(root.then_some("--no-sandbox"))
            .arg(format!("--user-data-dir={}", profile.path().display()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let mut browser = Self {
            commands: child.stdin.take().unwrap(),
            answers: BufReader::new(child.stdout.take().unwrap()),
            child,
            session: None,
            calls: 0,
            events: Vec::new(),
            _profile: profile,
        };
        let page = browser.call("Target.createTarget", json!({ "url": "about:blank" }));
        let target = json!({ "targetId": page["targetId"], "flatten": true });
        let session = browser.call("Target.attachToTarget", target);
        browser.session = session["sessionId"].as_str().map(str::to_owned);
        for domain in ["Page", "Runtime", "Log", "Network"] {
            browser.call(&format!("{domain}.enable"), json!({}));
        }
        browser
    }

    /// Opens a file and waits until it is loaded.
    pub fn open(&mut self, file: &Path) {
        self.visit(&format!("file://{}", file.display()));
    }

    /// Opens `url` and waits until it is loaded. It must differ from the current address by more
    /// than its fragment.
    pub fn visit(&mut self, url: &str) {
        self.call("Page.setLifecycleEventsEnabled", json!({ "enabled": true }));
        let earlier = self.events.len();
        let navigation = self.call("Page.navigate", json!({ "url": url }));
        // The blank page before it may report its own load late.
        let is_loaded = |event: &Value| {
            event["params"]["name"] == "load"
                && event["params"]["loaderId"] == navigation["loaderId"]
        };
        while !self.events[earlier..].iter().any(is_loaded) {
            let event = self.read();
            self.events.push(event);
        }
    }

    /// Reloads the page, and waits until it is loaded.
    pub fn reload(&mut self) {
        let earlier = self.events.len();
        self.call("Page.reload", json!({}));
        let is_loaded = |event: &Value| event["method"] == "Page.loadEventFired";
        while !self.events[earlier..].iter().any(is_loaded) {
            let event = self.read();
            self.events.push(event);
        }
    }

    /// Disables the pages' own scripts. [`Self::eval`] keeps working.
    pub fn without_scripts(&mut self) {
        self.call(
            "Emulation.setScriptExecutionDisabled",
            json!({ "value": true }),
        );
    }

    /// Emulates a screen of this size. `colours` is `light` or `dark`.
    pub fn look_like(&mut self, width: u32, height: u32, colours: &str) {
        let size = json!({
            "width": width,
            "height": height,
            "deviceScaleFactor": 1,
            "mobile": width < 600,
        });
        self.call("Emulation.setDeviceMetricsOverride", size);
        let scheme = json!([{ "name": "prefers-color-scheme", "value": colours }]);
        self.call("Emulation.setEmulatedMedia", json!({ "features": scheme }));
    }

    /// Evaluates JavaScript in the page, and returns its value. A promise is awaited.
    #[track_caller]
    pub fn eval(&mut self, script: &str) -> Value {
        let asked = json!({ "expression": script, "returnByValue": true, "awaitPromise": true });
        let mut answer = self.call("Runtime.evaluate", asked);
        assert!(
            answer.get("exceptionDetails").is_none(),
            "{script}: {answer}"
        );
        answer["result"]["value"].take()
    }

    /// Waits until `condition` holds in the page.
    #[track_caller]
    pub fn wait_for(&mut self, condition: &str) {
        let script = format!(
            "new Promise((done, fail) => {{
                const end = Date.now() + 20000;
                const look = () => ({condition}) ? done(true)
                    : Date.now() > end ? fail(new Error('never came true')) : setTimeout(look, 10);
                look();
            }})"
        );
        self.eval(&script);
    }

    /// Clicks with the mouse in the middle of the element that the expression `finds` returns.
    #[track_caller]
    pub fn click(&mut self, finds: &str) {
        let place = self.eval(&format!(
            "(() => {{
                const element = {finds};
                element.scrollIntoView({{ block: 'center', behavior: 'instant' }});
                const box = element.getBoundingClientRect();
                return [box.x + box.width / 2, box.y + box.height / 2];
            }})()"
        ));
        for kind in ["mousePressed", "mouseReleased"] {
            let event = json!({
                "type": kind,
                "x": place[0],
                "y": place[1],
                "button": "left",
                "clickCount": 1,
            });
            self.call("Input.dispatchMouseEvent", event);
        }
    }

    /// Types into the focused element.
    pub fn write(&mut self, text: &str) {
        self.call("Input.insertText", json!({ "text": text }));
    }

    /// Takes a screenshot, and returns it as a PNG in base64.
    pub fn picture(&mut self) -> String {
        let picture = self.call("Page.captureScreenshot", json!({}));
        picture["data"].as_str().expect("a picture").to_owned()
    }

    /// Runs axe-core on what the page shows now, in light and in dark colours, and fails on a
    /// serious or critical violation, a table without headers, or an image without alternative
    /// text.
    #[track_caller]
    pub fn assert_accessible(&mut self) {
        let axe = Path::new(env!("CARGO_MANIFEST_DIR")).join(AXE);
        let axe = std::fs::read_to_string(axe)
            .expect("this test needs axe-core; run `.ci/install tests`");
        self.eval(&format!("if (!window.axe) {{ {axe} }}; 0"));
        for colours in ["light", "dark"] {
            let scheme = json!([{ "name": "prefers-color-scheme", "value": colours }]);
            self.call("Emulation.setEmulatedMedia", json!({ "features": scheme }));
            let faults = self.eval(include_str!("audit.js"));
            let page = self.eval("location.pathname");
            assert!(
                faults == json!([]),
                "{page} in {colours} colours: {faults:#}"
            );
        }
    }

    /// Returns what a screen reader sees: a line with the role and name of each named node in the
    /// accessibility tree.
    pub fn spoken(&mut self) -> String {
        let tree = self.call("Accessibility.getFullAXTree", json!({}));
        let nodes = tree["nodes"].as_array().unwrap().iter();
        let lines = nodes
            .filter(|it| it["ignored"] == false)
            .filter_map(|node| {
                let role = node["role"]["value"].as_str()?;
                let name = node["name"]["value"].as_str()?;
                (!name.is_empty() && role != "InlineTextBox").then(|| format!("{role}: {name}\n"))
            });
        lines.collect()
    }

    /// Returns every URL that the page has requested.
    pub fn requests(&self) -> Vec<&str> {
        let sent = self
            .events
            .iter()
            .filter(|it| it["method"] == "Network.requestWillBeSent");
        sent.filter_map(|it| it["params"]["request"]["url"].as_str())
            .collect()
    }

    /// Returns the page's uncaught exceptions and console messages.
    pub fn complaints(&self) -> Vec<&Value> {
        let kinds = [
            "Runtime.exceptionThrown",
            "Runtime.consoleAPICalled",
            "Log.entryAdded",
        ];
        let events = self.events.iter();
        events
            .filter(|it| kinds.iter().any(|kind| it["method"] == *kind))
            .collect()
    }

    /// Sends a DevTools command, and returns its result.
    pub fn call(&mut self, method: &str, params: Value) -> Value {
        self.calls += 1;
        let mut command = json!({ "id": self.calls, "method": method, "params": params });
        if let Some(session) = &self.session {
            command["sessionId"] = json!(session);
        }
        write!(self.commands, "{command}\0").unwrap();
        self.commands.flush().unwrap();
        loop {
            let mut answer = self.read();
            if answer["id"] == self.calls {
                assert!(answer.get("error").is_none(), "{method}: {answer}");
                return answer["result"].take();
            }
            self.events.push(answer);
        }
    }

    fn read(&mut self) -> Value {
        let mut message = Vec::new();
        self.answers.read_until(0, &mut message).unwrap();
        assert_eq!(message.pop(), Some(0), "Chromium ended; is it installed?");
        serde_json::from_slice(&message).unwrap()
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
