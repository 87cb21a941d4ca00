//! Pages, drawings and canvases use one list of installed fonts.

use serde_json::{Value, json};

use crate::page::{Page, Screen};
use crate::server::Site;

#[test]
fn a_page_its_figure_and_the_canvas_use_the_same_installed_fonts() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "manual/index.html", Screen::DESKTOP);
    let record_canvas_font = "const { prototype } = CanvasRenderingContext2D, { fillText } = prototype;
        prototype.fillText = function (...values) {
            if (!this.font.includes('monospace')) window.canvasFont = this.font;
            fillText.apply(this, values);
        };
        document.querySelector('main').prepend(document.createElement('ringside-figure'));
        import(new URL('../ringside.js', location))";
    page.eval(record_canvas_font, &[]);
    page.wait_until("a label on the canvas", |page| page.eval("return 'canvasFont' in window", &[]) == true);

    let fonts = font_of(&page, "document.body");
    assert!(
        fonts.as_str().unwrap().ends_with(r#"Inter, "Noto Sans", "Liberation Sans", sans-serif"#),
        "{fonts}"
    );
    assert_eq!(
        font_of(&page, "document.querySelector('ringside-figure').shadowRoot.querySelector('.figure')"),
        fonts
    );

    // A canvas writes the list in its own way, so an element has to normalise it.
    page.eval("document.querySelector('footer').style.font = window.canvasFont", &[]);
    assert_eq!(font_of(&page, "document.querySelector('footer')"), fonts);
    assert_eq!(page.eval("return document.fonts.size", &[]), json!(0), "no font is downloaded");
}

#[test]
fn a_drawing_keeps_its_font_family_but_is_shown_in_the_fonts_of_the_page() {
    let site = Site::start();
    let page = Page::open_at(&site.address, "learn/who-keeps-my-logs.html", Screen::DESKTOP);
    let drawing = r#"document.querySelector('svg[font-family="system-ui, sans-serif"]')"#;
    assert_eq!(font_of(&page, drawing), font_of(&page, "document.body"));
}

fn font_of(page: &Page, element: &str) -> Value {
    page.eval(&format!("return getComputedStyle({element}).fontFamily"), &[])
}
