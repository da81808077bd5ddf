SELECT DISTINCT coinbase FROM activation.identity_options WHERE coinbase IS NOT NULL
