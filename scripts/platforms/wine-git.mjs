// Cross-compiles Debian's Git for Windows, so that the tests under Wine have a real one. It has no shell, so it can't
// run hooks or merge drivers.

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const TARGET = 'x86_64-w64-mingw32';
export const COMPILER = { [`${TARGET}-gcc`]: 'gcc-mingw-w64-x86-64-win32', make: 'make', 'dpkg-source': 'dpkg-dev' };
export const LIBRARIES = ['libz-mingw-w64-dev'];

/** Git finds its other folders relative to the program. */
const INSTALL_FOLDER = ['Program Files', 'Git', 'mingw64'];
export const GIT_PATH = ['C:', ...INSTALL_FOLDER, 'bin'].join('\\');

const MAKE_VARIABLES = [
  'uname_S=MINGW',
  'uname_R=3.0',
  'uname_O=Msys',
  'MSYSTEM=MINGW64',
  `CC=${TARGET}-gcc`,
  `AR=${TARGET}-ar`,
  `RC=${TARGET}-windres -O coff`,
  'CFLAGS=-O0 -w',
  'LDFLAGS=-static',
  ...['OPENSSL', 'CURL', 'EXPAT', 'GETTEXT', 'ICONV', 'TCLTK', 'PERL'].map((library) => `NO_${library}=1`),
  'USE_LIBPCRE=',
  'HAVE_LIBCHARSET_H=',
];

const run = (cwd, command, ...args) =>
  execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: Infinity });

/** Downloads the source from this machine's Debian mirror, without changing its package lists. */
function downloadSource(folder) {
  const format = 'deb-src $(REPO_URI) $(RELEASE) main';
  const sources = run(folder, 'apt-get', 'indextargets', '--format', format, 'Origin: Debian', 'Component: main');
  fs.writeFileSync(path.join(folder, 'sources.list'), [...new Set(sources.split('\n'))].join('\n'));
  fs.mkdirSync(path.join(folder, 'lists/partial'), { recursive: true });
  const options = [
    `Dir::Etc::SourceList=${folder}/sources.list`,
    'Dir::Etc::SourceParts=-',
    `Dir::State::Lists=${folder}/lists`,
    `Dir::Cache=${folder}`,
  ].flatMap((option) => ['--option', option]);
  run(folder, 'apt-get', ...options, 'update');
  run(folder, 'apt-get', ...options, 'source', 'git');
  return path.join(folder, fs.readdirSync(folder).find((name) => name.startsWith('git-')) ?? 'git');
}

function editFile(file, pattern, replacement) {
  const text = fs.readFileSync(file, 'utf8');
  const editedText = text.replaceAll(pattern, replacement);
  if (editedText === text) throw new Error(`This version of Git has no ${pattern} in ${file}.`);
  fs.writeFileSync(file, editedText);
}

function compile(source) {
  // Unlike on Windows, the names of header files are case-sensitive here.
  for (const name of ['wrapper.c', 'compat/win32/trace2_win32_process_info.c'])
    editFile(path.join(source, name), /^# *include <\w+\.h>|"Psapi.h"|"tlHelp32.h"/gm, (line) => line.toLowerCase());
  // Git starts the other side of a local clone, fetch or push through a shell, unless the path is a separate argument.
  editFile(
    path.join(source, 'connect.c'),
    'strvec_push(&conn->args, cmd.buf);',
    'if (protocol == PROTO_SSH) $& else strvec_pushl(&conn->args, prog, path, NULL);',
  );
  // Under Wine, loading user32.dll nearly doubles the time of a quick Git command. Git needs it only for window
  // messages, and for the library that seeds the stack protector.
  editFile(
    path.join(source, 'compat/poll/poll.c'),
    /for \(;;\)\s+\{\s+ret = MsgWaitForMultipleObjects.*?break;\s+\}/gs,
    'WaitForMultipleObjects(nhandles, handle_array, FALSE, wait_timeout);',
  );
  editFile(path.join(source, 'config.mak.uname'), '-fstack-protector-strong', '');
  run(source, 'make', `--jobs=${os.availableParallelism()}`, ...MAKE_VARIABLES, 'git.exe');
  return path.join(source, 'git.exe');
}

/** Installs Git in a Wine prefix, unless it is already there. */
export function ensureWineGit(prefix) {
  const installed = path.join(prefix, 'drive_c', ...INSTALL_FOLDER);
  if (fs.existsSync(path.join(installed, 'bin/git.exe'))) return;
  console.log('Compiling Git for Windows, which takes a few minutes.');
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-wine-git-'));
  try {
    const program = compile(downloadSource(folder));
    for (const name of ['bin', 'share/git-core/templates/hooks', 'share/git-core/templates/info'])
      fs.mkdirSync(path.join(installed, name), { recursive: true });
    for (const name of ['git-upload-pack', 'git-receive-pack', 'git'])
      fs.copyFileSync(program, path.join(installed, `bin/${name}.exe`));
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}
