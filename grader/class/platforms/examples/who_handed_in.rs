//! Lists the submissions in a download from a learning platform. Given a roster, it also shows
//! which students each submission belongs to.
//!
//! ```console
//! $ cargo run -p platforms --example who_handed_in -- submissions.zip worksheet.csv
//! ```

use std::path::Path;
use std::process::ExitCode;

use platforms::download::{self, HandIn, Options};
use platforms::person::Person;
use platforms::roster::{Roster, attribute};

fn main() -> ExitCode {
    let paths: Vec<String> = std::env::args().skip(1).collect();
    let paths: Vec<&Path> = paths.iter().map(Path::new).collect();
    let result = match &*paths {
        [table] if is_table(table) => print_roster(table),
        [download] => print_download(download, None),
        [download, table] => print_download(download, Some(table)),
        _ => Err("give a download, a roster, or a download and then a roster".into()),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn is_table(path: &Path) -> bool {
    let ending = path.extension().unwrap_or_default().to_ascii_lowercase();
    ["csv", "tsv", "txt", "xls"]
        .iter()
        .any(|table| ending == *table)
}

fn print_roster(path: &Path) -> Result<(), Box<dyn std::error::Error>> {
    let roster = Roster::read(path)?;
    for enrolled in &roster.people {
        println!("{}", describe(&enrolled.person));
        let group = enrolled
            .group
            .as_ref()
            .map(|group| format!("group {group}"));
        let time = enrolled
            .handed_in_at
            .map(|time| format!("handed in {time}"));
        let late = enrolled
            .late
            .map(|late| if late { "late" } else { "on time" }.to_owned());
        for fact in [group, time, late].into_iter().flatten() {
            println!("    {fact}");
        }
    }
    for row in &roster.left_aside {
        println!("left aside: {row}");
    }
    Ok(())
}

fn print_download(path: &Path, roster: Option<&Path>) -> Result<(), Box<dyn std::error::Error>> {
    let download = download::open(path, &Options::default())?;
    println!(
        "hand-ins: {}, as {}",
        download.hand_ins.len(),
        download.platform
    );
    for aside in &download.left_aside {
        println!("left aside: {aside}");
    }
    let roster = roster.map(Roster::read).transpose()?;
    let attribution = attribute(download, roster.as_ref());
    for hand_in in &attribution.hand_ins {
        print_hand_in(hand_in);
    }
    for unclear in &attribution.unclear {
        println!("unclear: {}\n    {}", unclear.hand_in.label, unclear.why);
    }
    for enrolled in &attribution.missing {
        println!("nothing from {}", describe(&enrolled.person));
    }
    Ok(())
}

fn print_hand_in(hand_in: &HandIn) {
    println!("{}", hand_in.label);
    for member in &hand_in.members {
        println!("    {}", describe(member));
    }
    if let Some(time) = hand_in.handed_in_at {
        println!("    handed in {time}");
    }
    if hand_in.late == Some(true) {
        println!("    late");
    }
    for replaced in &hand_in.replaced {
        let who = &hand_in.members[replaced.member].name;
        println!(
            "    does not count for {who}, whose newer one is {}",
            replaced.by
        );
    }
}

fn describe(person: &Person) -> String {
    let ids: Vec<&str> = person.ids.iter().map(|id| &*id.text).collect();
    format!("{} ({})", person.name, ids.join(", "))
}
