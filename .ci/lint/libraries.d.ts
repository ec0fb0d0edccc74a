// The console's libraries have no source files here, because the gateway serves them from their jars.
declare module '*/jszip.js';
declare module '*/marked.js';
declare module '*/preact.js';
declare module '*/uplot.js';
