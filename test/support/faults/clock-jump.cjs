// Preloaded into a process (`NODE_OPTIONS=--require`) to shift its wall clock. The offset in milliseconds is read ten
// times a second from the file that $CTX_TEST_CLOCK points to. The monotonic clock is unaffected.
'use strict';
const fs = require('node:fs');

const RealDate = Date;
let offset = 0;

function read() {
  try {
    offset = Number(fs.readFileSync(process.env.CTX_TEST_CLOCK, 'utf8'));
  } catch {
    offset = 0;
  }
}

class JumpingDate extends RealDate {
  constructor(...given) {
    if (given.length === 0) super(RealDate.now() + offset);
    else super(...given);
  }

  static now() {
    return RealDate.now() + offset;
  }
}

if (process.env.CTX_TEST_CLOCK !== undefined) {
  globalThis.Date = JumpingDate;
  read();
  setInterval(read, 100).unref();
}
