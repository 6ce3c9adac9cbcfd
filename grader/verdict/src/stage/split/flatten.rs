//! All files of a suite as one text. A file that is included for both sides of a comparison is then two sets of items.

use syn::spanned::Spanned;

use rules::source::{Edit, Files, apply, files_of_module};

/// Files that include each other end here.
const DEPTH_MAX: usize = 16;

/// The text of `mod.rs`, with the text of each module and of each `include!` between items in its place.
pub(super) fn flatten(files: &Files) -> Option<String> {
    expand(files, "mod.rs", &[], 0)
}

/// `module` is the path of the module that the file's items belong to.
fn expand(files: &Files, path: &str, module: &[String], depth: usize) -> Option<String> {
    let text = files.get(path).filter(|_| depth < DEPTH_MAX)?;
    let file = syn::parse_str::<syn::File>(text).ok()?;
    let folder = &path[..path.rfind('/').map_or(0, |slash| slash + 1)];
    let mut edits = Vec::new();
    let mut bodies = vec![(&file.items, module.to_vec())];
    while let Some((items, outer)) = bodies.pop() {
        for item in items {
            match item {
                syn::Item::Mod(module) => {
                    let inner = [&outer[..], &[module.ident.to_string()]].concat();
                    if let Some((_, items)) = &module.content {
                        bodies.push((items, inner));
                        continue;
                    }
                    let paths = files_of_module(&inner);
                    let mut paths = paths.iter().filter_map(|path| path.strip_prefix("src/"));
                    let path = paths.find(|path| files.contains_key(*path))?;
                    let body = expand(files, path, &inner, depth + 1)?;
                    let semicolon = module.semi?.span.byte_range();
                    edits.push(Edit::replace(semicolon, format!(" {{\n{body}\n}}")));
                }
                syn::Item::Macro(call) if call.mac.path.is_ident("include") => {
                    let name = call.mac.parse_body::<syn::LitStr>().ok()?.value();
                    let body = expand(files, &format!("{folder}{name}"), &outer, depth + 1)?;
                    let range = call.span().byte_range();
                    edits.push(Edit::replace(range, format!("\n{body}\n")));
                }
                _ => {}
            }
        }
    }
    Some(apply(text, edits))
}
