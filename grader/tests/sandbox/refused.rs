//! Imitates machines that refuse Landlock or namespaces. For the latter, the test creates a user
//! namespace and forbids further ones inside it, so the real machine's settings do not change.

use std::process::Command;

use libtest_mimic::{Failed, Trial};
use nix::libc;
use sandbox::{Profile, probe};
use test_support::kernel;

use crate::support::{lacking, needing};

/// Set for the process that runs where namespaces are refused.
pub const MARKER: &str = "SPLITBRAIN_TEST_REFUSED";

/// Prints the supported profiles and the missing features for the parent process to check.
pub fn describe() -> ! {
    let machine = probe().expect("a worker can be started");
    for profile in &machine.profiles {
        println!("works: {profile}");
    }
    for missing in &machine.missing {
        println!("missing: {}; {}", missing.feature, missing.remedy);
    }
    std::process::exit(0)
}

pub fn trials() -> Vec<Trial> {
    let [trial] = trials![without_namespaces_the_probe_offers_contained_and_names_the_setting];
    let [other] = trials![landlock_that_is_reported_but_cannot_be_applied_is_missing];
    if Command::new("unshare").arg("--version").output().is_err() {
        return vec![lacking("the program `unshare`", &trial), other];
    }
    // The test itself needs one user namespace.
    vec![needing(Profile::Full, trial), other]
}

fn landlock_that_is_reported_but_cannot_be_applied_is_missing() {
    let machine = kernel::without(&[libc::SYS_landlock_restrict_self], probe).unwrap();
    assert_eq!(machine.profiles, [Profile::Off]);
    assert_eq!(machine.missing[0].feature, "Landlock");
}

fn without_namespaces_the_probe_offers_contained_and_names_the_setting() -> Result<(), Failed> {
    let output = Command::new("unshare")
        .args(["--user", "--map-root-user", "sh", "-c"])
        .arg("echo 0 > /proc/sys/user/max_user_namespaces && exec \"$0\"")
        .arg(std::env::current_exe()?)
        .env(MARKER, "1")
        .output()?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{stdout}{stderr}");
    assert!(
        stdout.starts_with("works: contained\nworks: off\n"),
        "{stdout}"
    );
    assert!(
        stdout.contains("missing: namespaces; ")
            && stdout.contains("sysctl -w user.max_user_namespaces=10000"),
        "{stdout}"
    );
    Ok(())
}
