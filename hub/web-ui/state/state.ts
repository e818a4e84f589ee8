/** The web UI's state, for the screens. */

export * from './live';
export * from './loading';
export * from './requests';
export * from './responses';
export * from './routing';
export * from './session';
