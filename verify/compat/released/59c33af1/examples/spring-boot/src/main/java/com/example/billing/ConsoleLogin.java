package com.example.billing;

import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/** Puts the console behind a login. The user is "user", and Spring Boot logs a password unless one is set. */
@Configuration
@ConditionalOnWebApplication
class ConsoleLogin {
    @Bean
    SecurityFilterChain console(HttpSecurity http) {
        return http.securityMatcher("/actuator/mandateconsole/**", "/login", "/logout", "/default-ui.css")
                .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .formLogin(Customizer.withDefaults())
                .build();
    }
}
