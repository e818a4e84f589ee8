export const mochaGlobalSetup: () => void;
