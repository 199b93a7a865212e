// The translations, and the parts of HTML pages.
#include "embedded-files.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const EmbeddedText embedded_ko_po = (const unsigned char[]){
#embed "../../../po/ko.po" suffix(, 0)
};
const EmbeddedText embedded_page_css = (const unsigned char[]){
#embed "../../Services/Reporting/HTML/page.css" suffix(, 0)
};
const EmbeddedText embedded_board_html = (const unsigned char[]){
#embed "../../CLI/EvenkeelCommands/Board/Page/board.html" suffix(, 0)
};
const EmbeddedText embedded_board_css = (const unsigned char[]){
#embed "../../CLI/EvenkeelCommands/Board/Page/board.css" suffix(, 0)
};
const EmbeddedText embedded_board_js = (const unsigned char[]){
#embed "../../CLI/EvenkeelCommands/Board/Page/board.js" suffix(, 0)
};
