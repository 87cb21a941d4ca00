//! The names that the user types into commands. `public/scripts/own-names.js` keeps them, as on the site's other pages.

use wasm_bindgen::prelude::*;
use web_sys::HtmlElement;

#[wasm_bindgen(js_namespace = ringsideNames)]
extern "C" {
    #[wasm_bindgen(js_name = makeEditable)]
    pub(crate) fn make_editable(field: &HtmlElement, label: &str, guess: &str);

    #[wasm_bindgen(js_name = nameFor)]
    pub(crate) fn name_for(placeholder: &str, guess: &str) -> String;

    #[wasm_bindgen(js_name = safeGuess)]
    pub(crate) fn safe_guess(placeholder: &str, guess: &str) -> String;

    #[wasm_bindgen(js_name = adoptName)]
    pub(crate) fn adopt(placeholder: &str, name: &str);

    #[wasm_bindgen(js_name = forgetNames)]
    pub(crate) fn forget();
}
