//! `play --web` on a learner's own code, in Chromium.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::json;
use test_support::browser::Browser;

use crate::workspace::cargo_in;

const WARNING: &str = "document.querySelector('.old-code').textContent";

/// Ends cargo, the commands and the server together.
struct ProcessGroup(Child);

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        let _ = Command::new("sh")
            .args(["-c", &format!("kill -KILL -{}", self.0.id())])
            .status();
        let _ = self.0.wait();
    }
}

/// Runs cargo with these `arguments` and `--web`. Returns the server and the address of its page.
fn serve(root: &Path, arguments: &str) -> (ProcessGroup, String) {
    let mut play = cargo_in(root, arguments);
    play.arg("--web").stdout(Stdio::piped()).process_group(0);
    let mut server = ProcessGroup(play.spawn().unwrap());
    let address = BufReader::new(server.0.stdout.as_mut().unwrap())
        .lines()
        .map(Result::unwrap)
        .find_map(|line| Some(line.strip_prefix("Open ")?.to_owned()))
        .expect("an address");
    (server, address)
}

/// Waits until the page shows `selector` or an error. A build can take any time on a busy machine,
/// so this wait has no limit of its own.
fn wait_for(browser: &mut Browser, selector: &str) {
    browser.eval(&format!(
        "new Promise(done => setInterval(() => document.querySelector('{selector}, pre') && \
         done(), 50))"
    ));
}

/// Loads the page from scratch, and waits for `selector`.
fn load(browser: &mut Browser, address: &str, selector: &str) {
    browser.visit("about:blank");
    browser.visit(address);
    wait_for(browser, selector);
}

/// `play` opens a failed run of a project, and `correct` repairs the project.
pub fn shows_a_failed_run_until_the_project_is_corrected(
    root: &Path,
    play: &str,
    correct: impl Fn(),
) {
    let (_server, address) = serve(root, play);
    let mut browser = Browser::start();
    let mut expect = |part: &str| {
        load(&mut browser, &address, ".ring");
        let text = browser.eval("document.body.textContent").to_string();
        assert!(text.contains(part), "expected `{part}` in {text}");
    };
    expect("This run is about to fail");
    correct();
    expect("passes with this seed");
}

/// Ends only the command, as `kill` does, and waits until its server has stopped too.
fn stops_with_its_command(mut server: ProcessGroup, host: &str) {
    server.0.kill().unwrap();
    let deadline = Instant::now() + Duration::from_secs(120);
    while TcpStream::connect(host).is_ok() {
        assert!(Instant::now() < deadline, "{host} is still being served");
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// Follows a link in the open page, leaves its run for the playground, and returns to it.
fn keeps_the_moves_of_free_play(browser: &mut Browser, address: &str) {
    load(browser, &format!("{address}#run=free+play"), ".ring");
    let has_crashed = "document.querySelector('.move')?.textContent.includes('Your move 1')";
    browser.eval("void (location.hash = 'run=free+play&move=crash+1')");
    browser.wait_for(has_crashed);
    for run in ["playground", "free play"] {
        browser.eval(&format!(
            "Object.assign(document.querySelector('select'), {{ value: '{run}' }})
                 .dispatchEvent(new Event('change'))"
        ));
        wait_for(browser, ".ring");
    }
    assert_eq!(browser.eval(has_crashed), true);
}

/// The workspace at `root` has a raft-core whose members vote twice, and `correct` repairs it.
pub fn shows_two_leaders_until_the_code_is_corrected(root: &Path, correct: impl Fn()) {
    let (server, address) = serve(root, "xtask play raft-core");
    let mut browser = Browser::start();
    let page_after_loading = |browser: &mut Browser, address: &str, moves: &str| {
        let page = format!("{address}#run=two-leaders&step=99{moves}");
        load(browser, &page, ".ring");
        browser.eval(
            "[...document.querySelectorAll('.finding, .problem, pre, .state dl > :first-child \
             dd')].map(it => it.textContent.split(/[:,.]/)[0])",
        )
    };
    assert_eq!(
        page_after_loading(&mut browser, &address, ""),
        json!(["✗ One term had two leaders", "Leader", "Follower", "Leader"])
    );
    browser.assert_accessible();
    // These members elect two leaders once random faults are on, if not before.
    load(&mut browser, &address, ".playground .ring");
    browser.click("document.querySelector('[data-key=weather]')");
    wait_for(&mut browser, ".offer");
    assert_eq!(
        browser.eval("document.querySelector('.checked .broken').textContent"),
        "✗at most one leader is elected in a term"
    );
    assert_eq!(browser.eval(WARNING), "", "before the code has changed");
    correct();
    browser.click("document.querySelector('[data-key=weather]')");
    browser.wait_for(&format!("{WARNING}.includes('still runs the old code')"));
    keeps_the_moves_of_free_play(&mut browser, &address);
    assert_eq!(browser.eval(WARNING), "", "after a reload");

    let by_name = address.replace("127.0.0.1", "localhost");
    assert_eq!(
        page_after_loading(&mut browser, &by_name, ""),
        json!([
            "No guarantee has broken in this one run",
            "Leader",
            "Follower",
            "Candidate"
        ])
    );
    page_after_loading(&mut browser, &address, &"&move=drop".repeat(10_001));
    let refusal = browser.eval("document.querySelector('pre').textContent");
    assert!(refusal.to_string().contains("10000 moves"), "{refusal}");
    assert_eq!(json!(browser.complaints()), json!([]));

    let (host, secret) = address["http://".len()..].split_once('/').unwrap();
    let mut connection = TcpStream::connect(host).unwrap();
    let request = format!(
        "POST /{secret}build HTTP/1.1\r\nHost: {host}\r\nOrigin: http://elsewhere.test\r\n\r\n"
    );
    connection.write_all(request.as_bytes()).unwrap();
    let mut response = String::new();
    connection.read_to_string(&mut response).unwrap();
    assert!(response.starts_with("HTTP/1.1 403"), "{response}");
    stops_with_its_command(server, host);
}
