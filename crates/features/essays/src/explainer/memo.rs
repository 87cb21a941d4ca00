//! Keeps the runs that explainers have simulated.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// The result of `simulate` for `key`. The last few are kept, because an explainer is drawn again for every
/// animation frame and every move of a slider.
pub(super) fn memoized<T: Any>(key: &str, simulate: impl FnOnce() -> T) -> Rc<T> {
    const MAX_RESULTS: usize = 32;
    thread_local! {
        static RESULTS: RefCell<Vec<(String, Rc<dyn Any>)>> = const { RefCell::new(Vec::new()) };
    }

    let kept = RESULTS.with_borrow(|results| {
        let (_, result) = results.iter().find(|(kept_key, _)| kept_key == key)?;
        Rc::clone(result).downcast().ok()
    });
    kept.unwrap_or_else(|| {
        let result = Rc::new(simulate());
        RESULTS.with_borrow_mut(|results| {
            results.insert(0, (key.to_owned(), Rc::clone(&result) as Rc<dyn Any>));
            results.truncate(MAX_RESULTS);
        });
        result
    })
}
