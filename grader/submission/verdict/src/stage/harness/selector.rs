// This module tells a library under test which mutant to act as. It reads the grader's request
// before `main`, so the tests that link the library find nothing on standard input and cannot learn
// the mutant's number.

static MUTANT: ::std::sync::OnceLock<u32> = ::std::sync::OnceLock::new();

pub(crate) fn mutant() -> u32 {
    *MUTANT.get_or_init(|| {
        let mut order = [0u8; 48];
        ::std::io::Read::read_exact(&mut ::std::io::stdin(), &mut order)
            .expect("the grader sends an order of 48 bytes");
        u32::from_le_bytes([order[8], order[9], order[10], order[11]])
    })
}

extern "C" fn read_order() {
    mutant();
}

#[used]
#[cfg_attr(
    target_vendor = "apple",
    unsafe(link_section = "__DATA,__mod_init_func")
)]
#[cfg_attr(not(target_vendor = "apple"), unsafe(link_section = ".init_array"))]
static BEFORE_MAIN: extern "C" fn() = read_order;
