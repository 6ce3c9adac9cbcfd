use std::assert_matches;
use std::fs;

use super::{Outlet, OutputFileError};

#[test]
fn a_folder_that_is_not_there_is_named_before_anything_is_written() {
    let place = tempfile::tempdir().unwrap();
    let error = Outlet::open(&place.path().join("reprots/ada.md")).unwrap_err();
    assert_matches!(error, OutputFileError::NoFolder(folder) if folder.ends_with("reprots"));
    let error = Outlet::open(place.path()).unwrap_err();
    assert_matches!(error, OutputFileError::IsFolder(_));
}

#[test]
fn trying_a_file_changes_nothing_and_writing_it_replaces_all_of_it() {
    let place = tempfile::tempdir().unwrap();
    let path = place.path().join("ada.md");
    let outlet = Outlet::open(&path).unwrap();
    assert_eq!(fs::read_dir(place.path()).unwrap().count(), 0);
    outlet.write("a long first report").unwrap();

    let outlet = Outlet::open(&path).unwrap();
    assert_eq!(fs::read_to_string(&path).unwrap(), "a long first report");
    outlet.write("short").unwrap();
    assert_eq!(fs::read_to_string(&path).unwrap(), "short");
    assert_eq!(fs::read_dir(place.path()).unwrap().count(), 1);
}

#[cfg(unix)]
mod on_unix {
    use std::fs::{File, Permissions};
    use std::io::Read;
    use std::os::unix::fs::{PermissionsExt, symlink};

    use super::*;

    #[test]
    fn a_link_stays_and_its_file_keeps_only_the_permissions_of_its_owner() {
        let place = tempfile::tempdir().unwrap();
        let file = place.path().join("file");
        let link = place.path().join("link");
        symlink("file", &link).unwrap();
        Outlet::open(&link).unwrap().write("first").unwrap();
        fs::set_permissions(&file, Permissions::from_mode(0o664)).unwrap();
        Outlet::open(&link).unwrap().write("second").unwrap();

        assert_eq!(fs::read_to_string(&file).unwrap(), "second");
        assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
        let mode = fs::metadata(&file).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
    }

    #[test]
    fn a_pipe_is_written_to_and_not_replaced() {
        let place = tempfile::tempdir().unwrap();
        let path = place.path().join("pipe");
        nix::unistd::mkfifo(&path, nix::sys::stat::Mode::S_IRWXU).unwrap();
        let outlet = Outlet::open(&path).unwrap();
        let reader = std::thread::spawn({
            let path = path.clone();
            move || {
                let mut text = String::new();
                File::open(path).unwrap().read_to_string(&mut text).unwrap();
                text
            }
        });
        outlet.write("through the pipe").unwrap();
        assert_eq!(reader.join().unwrap(), "through the pipe");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_full_disk_is_told() {
        let outlet = Outlet::open(std::path::Path::new("/dev/full")).unwrap();
        let error = outlet.write("no room").unwrap_err().to_string();
        assert!(error.contains("/dev/full"), "{error}");
    }
}
